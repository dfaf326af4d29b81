import { expect, it } from 'vitest';
import { maskCommandPasswords, maskPasswordsInArguments } from '../../src/keepalived/secrets.ts';
import { maskText } from './mask-text.ts';

const mask = (text: string): string => maskText(text, 'X');

// The secrets are between « and ». Everything else must stay.
it.each([
  'export OS_PASSWORD=«tulip»; start',
  'DB_PW="«two words»" # for the database',
  "PASS='«$tulip»'",
  "PASS='«tu»'«\\'»'«lip»'",
  'PASS=«-Tu,lip#1»\r',
  'PASS=${PASS:-«tulip»}',
  'PASS="${1:-«tulip»}"',
  ': "${TOKEN:=«tulip»}"',
  'AWS_SECRET_ACCESS_KEY=«/Tu/lip+1»',
  'role=$(mysql -uroot -p«tulip»)',
  'role="`mysql -P3306 -p«tulip»`"',
  'mysql -h db \\\n  -p"«tu lip»" -e "STOP SLAVE"',
  "mysql '-p«tu lip»'",
  '$CLIENT -uroot -p«tulip»|grep ok',
  'AUTH="-a «tulip»"',
  'redis-cli -a «tulip» replicaof no one',
  'redis-cli -h db.local -a «tulip»',
  '# for tests auth_type PASS auth_pass «tulip»',
  'auth_type PASS\rauth_pass «tulip»\r}',
  'redis-cli config set masterauth «tulip»',
  'su postgres -c "PGPASSWORD=«tulip» psql -c \'select pg_promote()\'"',
  'mysql -e "CHANGE MASTER TO MASTER_PASSWORD=\'«tu lip»\', MASTER_PORT=3306"',
  "CREATE USER repl IDENTIFIED BY '«tulip»';",
  "ALTER ROLE repl PASSWORD '«tulip»';",
  'curl -u "admin:«tu lip»" -H "Authorization: Bearer «tulip»" https://example.com',
  'curl -H "PRIVATE-TOKEN: «tulip»" https://me:«tulip»@example.com',
  'curl -d "{\\"password\\": \\"«tulip»\\"}"',
  'curl https://chat.example.com/bot«12:tulip»/sendMessage',
  'URL="https://hooks.example.com/«services/T0/tulip»"',
  'fs_cli -p «tulip» -x status',
  'mc alias set store https://192.0.2.9 me «tulip»',
  'printf "a1 LOGIN me «tulip»\\r\\n" | nc localhost 143',
  'echo «tulip» | cryptsetup open /dev/sdb data',
  'kinit me <<< «tulip»',
  'http -a admin:«tulip» :8080/health',
  'CLOUD=«a1b2c3d4e5f6a7b8c9d0e1f2»',
  'root:$6$«salt$tulip»:19000:0:::',
  'echo "db:5432:*:repl:«tulip»" >~/.pgpass',
  'echo «tulip» | sudo -S true',
  'connect(password="«tulip»", port=1)',
  "smtp.login('me@example.com', '«tulip»')",
  'requests.get(url, auth=("me", "«tulip»"))',
  "my $password = '«tulip»';",
  "settings = {'api_key': '«tulip»'}",
  '//files/share /srv cifs user=me,password=«tulip» 0 0',
  "# Don't use PASS='«tulip»'",
  'PASS=$(cat /etc/pass); TOKEN="$1"; KEY_FILE=/etc/key; SSH_KEY=~/.ssh/id; USE_AUTH=yes',
  'mysql -p"$PASS" -p${PASS}; curl https://me:$PASS@example.com',
  'for token in a b; do read -r user pass rest; [ "$pass" = "" ] || [ $x = pass ]; done',
  "grep 'password='|cut -d'=' -f2",
  'mount /dev/mapper/3600508b400105e210000900000490000 /srv',
  'ip addr add 2001:db8:1000:20:1::10/64 dev eth0; redis-cli $AUTH slaveof no one',
  'docker login --password-stdin; psql --no-password -h db',
])('masks exactly the secrets of %s', (marked) => {
  expect(mask(marked.replace(/[«»]/g, ''))).toBe(marked.replace(/«.*?»/g, 'X'));
});

it('finds a secret at the end of a long line', () => {
  expect(mask(`${'mysql '.repeat(1000)}; PASS=tulip`)).toMatch(/; PASS=X$/);
});

it.each([
  'https://hooks.example.com/services/T0/tulip',
  'https://example.com/api/webhooks/1/tulip',
  'https://example.com/bot12:tulip/sendMessage',
  'https://example.com/send?to=1&key=tulip-tulip-tulip',
])('hides the token of %s in the commands that a reviewer sees', (url) => {
  expect(maskCommandPasswords(`curl ${url}`)).not.toContain('tulip');
  expect(maskPasswordsInArguments(['curl', url]).join()).not.toContain('tulip');
});

it('does not take the health check of a server for webhooks for a secret', () => {
  const command = 'curl https://webhook.example.com/healthz';
  expect(maskCommandPasswords(command)).toBe(command);
});
