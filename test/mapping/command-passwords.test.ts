import { expect, it } from 'vitest';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const translateWithTrackScript = (command: string) =>
  translateNodes(
    renderVrrpPair({ lines: 'track_script {\nc\n}', before: `vrrp_script c {\nscript "${command}"\n}\n` }),
  );

it.each([
  '/usr/bin/redis-cli -h 127.0.0.1 -a Geheim-1 ping',
  "/usr/bin/mysqladmin -uroot -p'Geheim-1' ping",
  'mysql -u admin -pGeheim-1 -P 6032 -e status',
  'curl -s -u admin:Geheim-1 http://127.0.0.1/',
  'curl http://admin:Geheim-1@127.0.0.1/',
  "curl -H 'X-Vault-Token: Geheim-1' http://127.0.0.1/",
  'env PGPASSWORD=Geheim-1 psql -c status',
  "/opt/check.py --rabbitmq-user='logs' --rabbitmq-pass='Geheim-1'",
  '/usr/bin/clustercheck monitor Geheim-1 0',
  'sshpass -p Geheim-1 ssh lb2 true',
  // The pipe causes a second diagnostic, which suggests a corrected line. That line must hide the password too.
  '/usr/bin/redis-cli -a Geheim-1 ping | grep PONG',
])('a password in a track script is reported once and is hidden in all messages: %s', (command) => {
  const { diagnostics, sources } = translateWithTrackScript(command);
  const found = diagnostics.filter(({ code }) => code === 'KP385');
  expect(found).toMatchObject([{ at: { file: 'lb1.conf', line: 2 }, notes: [{ at: { file: 'lb2.conf' } }] }]);
  expect(JSON.stringify([diagnostics, sources])).not.toContain('Geheim');
});

it.each([
  'mysql --defaults-extra-file=/root/my.cnf -P6032 -e status',
  '/usr/bin/mysqladmin ping -h localhost',
  '/opt/check_pass.sh 3306',
  '/opt/check --password-file /root/password --passive yes',
  'curl -o /dev/null -w %{http_code} http://127.0.0.1:80/',
  '/usr/bin/clustercheck',
  'nc -z -w 2 127.0.0.1 80',
])('a track script without a password gets no password warning: %s', (command) => {
  expect(translateWithTrackScript(command).diagnostics.filter(({ code }) => code === 'KP385')).toEqual([]);
});
