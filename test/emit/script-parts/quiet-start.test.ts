import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { getScriptPart } from '../../../templates/scripts/index.ts';

const renderInstance = (id, lines = '') =>
  `vrrp_instance V${id} {\n${lines}virtual_router_id ${id}\nvirtual_ipaddress {\n192.0.2.${id}/24 dev eth0\n}\n}\n`;

it('a rollback slows down only the instance that has the VIP, even if a later block names it', () => {
  const rest = `${renderInstance(60)}virtual_server_group web {\n192.0.2.50 80\n}\n`;
  const script = `add_hook() { :; }\n${getScriptPart('quiet-start')}\nnode_slow_down_instances 192.0.2.50`;
  const output = execFileSync('bash', ['-c', script], { input: renderInstance(50) + rest, encoding: 'utf8' });
  expect(output).toBe(renderInstance(50, 'advert_int 40\n') + rest);
});
