import { expect, it } from 'vitest';
import {
  maskCommandPasswords,
  maskedSecret,
  maskPasswordsInArguments,
} from '../../src/keepalived/secrets.ts';
import { maskText } from './mask-text.ts';

const maskCopy = (line: string): string => maskText(line, maskedSecret);

it.each([
  'curl -su mon:hunter2 localhost',
  'curl -sSfu mon:hunter2 -kU proxy:hunter2 localhost',
  'curl -H "Authorization: hunter2" localhost',
  'env PASS_DB=hunter2 MY_TOKEN_PROD=hunter2 probe',
  '/opt/check_mysql -u mon -p hunter2 -P 3306',
  'check_http -a mon:hunter2 -p 80',
  'etcdctl --user root:hunter2 endpoint health',
  'sqlplus system/hunter2@orcl',
  'rman target sys/hunter2',
  'sqlcmd -U sa -P hunter2',
  'mosquitto_pub -p 1883 -P hunter2',
  'az login -u app -p hunter2',
  'docker login -u app -p hunter2 registry.example.com',
  'smbclient -U mon%hunter2 -L localhost',
  'radtest mon hunter2 localhost 0 hunter2',
  'radtest -x -t chap mon hunter2 localhost 0 hunter2',
  'snmpget -v2c -c hunter2 192.0.2.1 sysUpTime.0',
  'snmpwalk -v3 -A hunter2 -X hunter2 192.0.2.1',
  'curl http://localhost/health?auth=hunter2',
  'env DB_PW=hunter2 COMMUNITY=hunter2 probe',
  'redis-cli AUTH hunter2',
  'fs_cli -p hunter2 -x status',
  'http -a admin:hunter2 :8080/health',
  '/opt/probe -umon -phunter2',
  '/opt/probe -u mon -h db -p hunter2',
])('only the password is masked in a message, a copy and the arguments of: %s', (line) => {
  const split = (text: string) => (text.match(/"[^"]*"|\S+/g) ?? []).map((word) => word.replaceAll('"', ''));
  const masked = line.replaceAll('hunter2', maskedSecret);
  expect([maskCommandPasswords(line), maskCopy(line)]).toEqual([masked, masked]);
  expect(maskPasswordsInArguments(split(line))).toEqual(split(masked));
});

it.each(['KEY', 'export KEY', 'CREDS'])('the value of %s is masked in a copy', (name) => {
  expect(maskCopy(`${name}="hunter2"`)).toBe(`${name}="${maskedSecret}"`);
});

it.each([
  'curl -sH Host:web -output http://localhost:80/',
  'curl -H "Authorization: $VALUE" localhost',
  'echo "authorization: failed"',
  'PASS_COUNT=0 PASS_FILE=db.txt PASS_MSG=good PASS_NEEDED=3 BYPASS_DB=web',
  'KEY=health; KEY=service/web1; KEY=server1.pem; KEY=$1',
  'check_mysql.sh -p primary',
  'check_mysql -p 3306',
  'check_http.sh -a web:80',
  'etcdctl --user root --endpoints web:2379',
  'sqlplus -s / as sysdba @sql/check.sql',
  'sqlplus system/$VALUE@orcl',
  'logger radtest has failed on this node again',
  'curl http://auth:8080/health?auth=none',
  'systemctl is-active pdns-auth nginx && /opt/auth master',
  'auth weight 10',
  '/opt/probe -u mon -p 5432',
  'sudo -u web mkdir -p cache',
])('nothing is masked in: %s', (line) => {
  expect([maskCommandPasswords(line), maskCopy(line)]).toEqual([line, line]);
});

it.each(['token_', ';KEY=a', ' -u a', 'snmpget ', 'auth ', '$MYSQL', 'echo a|', 'a:1234:', 'http ', '$1$a'])(
  'a long repetition of %j is searched in linear time',
  (part) => {
    const start = process.cpuUsage();
    maskCommandPasswords(`token ${part.repeat(200_000 / part.length)}`);
    expect(process.cpuUsage(start).user).toBeLessThan(2_000_000);
  },
);
