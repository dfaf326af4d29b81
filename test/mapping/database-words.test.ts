import { expect, it } from 'vitest';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';
import { checkBlock, trackCheck, translateScriptPair } from './script-pair.ts';

it.each([
  ['mysqladmin --port=6033 ping', []],
  ['mysql -S /run/proxysql/admin.sock -e "select * from mysql_servers"', []],
  ['systemctl is-active mysqlrouter', []],
  ['psql -p 6432 -c "show version" pgbouncer', []],
  ['maxctrl call command mariadbmon switchover MariaDB-Monitor', []],
  ['sudo /usr/bin/maxadmin restart monitor MySQL-Monitor', []],
  ['sudo -u maxscale maxctrl alter monitor MariaDB-Monitor auto_failover true', []],
  ['docker exec proxy maxctrl show monitor MariaDB-Monitor', []],
  ['ssh peer maxctrl stop monitor MySQL-Monitor', []],
  ['curl -s http://localhost:8989/v1/monitors/MariaDB-Monitor', []],
  ['pidof proxysql && mysqladmin -P 3306 ping', ['MySQL or MariaDB']],
  ['systemctl is-active mysql proxysql', ['MySQL or MariaDB']],
])('the check `%s` reveals the databases %j', (script, products) => {
  const files = { 'main.sh': `#!/bin/sh\n${script}\n` };
  const { plan } = translateScriptPair({ lines: [trackCheck], blocks: checkBlock, files });
  expect((plan.databases ?? []).map(({ product }) => product)).toEqual(products);
});

it.each([
  [['10.0.0.11'], ['MySQL or MariaDB']],
  [['10.0.0.11', '10.0.0.12'], []],
])('a virtual server on port 3306 with the real servers %j reveals the databases %j', (servers, products) => {
  const blocks = servers.map((server) => `real_server ${server} 3306 {\n}\n`).join('');
  const before = `virtual_server 192.0.2.10 3306 {\nlb_algo rr\nlb_kind DR\nprotocol TCP\n${blocks}}\n`;
  const { plan } = planNodes(renderVrrpPair({ addresses: ['192.0.2.10/24'], before }));
  expect((plan.databases ?? []).map(({ product }) => product)).toEqual(products);
});

const reset = 'mysql -e "STOP REPLICA; RESET REPLICA ALL"';
const follow = `-e "CHANGE REPLICATION SOURCE TO SOURCE_HOST='db9'; START REPLICA"`;

it.each([
  [`${reset}\nmysql ${follow}`, undefined],
  ['mysql -e "stop slave; set global read_only=ON"', undefined],
  [`${reset}\nping -c1 db9 && mysql ${follow}`, 'may promote'],
  [reset, 'promotes'],
  [`mysql ${follow}\n${reset}`, 'promotes'],
  [`${reset}\nmysql -h peer ${follow}`, 'promotes'],
  [`${reset}\nmysql -e "change master to master_host=''"`, 'promotes'],
  [`mysql -e "set global read_only=0"\nmysql ${follow}`, 'promotes'],
])('the end of a replication counts as a promotion unless the server stays a replica: %j', (script, verb) => {
  const files = { 'main.sh': `#!/bin/sh\n${script}\n` };
  const { find } = translateScriptPair({ lines: ['notify_backup /etc/keepalived/main.sh'], files });
  expect(find('KP573')?.summary).toBe(verb && `notify_backup of VI_1 ${verb} MySQL or MariaDB`);
});
