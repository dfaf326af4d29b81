import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { emitTarget } from '../../src/emit/targets/target.ts';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import type { AgentProfile } from '../../src/plan/plan.ts';
import type { AgentName } from '../../templates/agents/index.ts';
import { planNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { canUseNetworkNamespaces, createTestHost, destroyTestHosts, listTestVips } from './address-hosts.ts';

const ready = canUseNetworkNamespaces && ['cibadmin', 'crm_resource'].every(requireTool);
const disableIpv6 = (value: 0 | 1) => [
  'sh',
  '-c',
  `echo ${value} >/proc/sys/net/ipv6/conf/eth0/disable_ipv6`,
];
const ipv6Vip = ['virtual_ipaddress_excluded {', '2001:db8:9::5/64', '}'];
const route = ['virtual_routes {', '10.9.0.0/16 via 100.64.0.1 dev eth0', '}'];

/** The background process of the agent may read the file at any time. */
function replaceFile(path: string, text: string): void {
  writeFileSync(`${path}.new`, text);
  renameSync(`${path}.new`, path);
}

/** Puts the last VIP or route of a plan on a host. The agent reads the plan's CIB with the real cibadmin. */
async function setUpMember(lines: readonly string[], agents: AgentProfile = 'standard') {
  const render = (priority: number) =>
    renderVrrpInstance({ priority, lines, addresses: ['198.51.100.5/24'] });
  const { plan } = planNodes({ lb1: render(150), lb2: render(100) }, { agents });
  const { groups, primitive } = getResourceLookupTables(plan);
  const { id = '', agent = '', attributes = {} } = primitive(groups[0]?.members.at(-1)) ?? {};
  const host = await createTestHost();
  const [cib, attribute] = [join(host.folder, 'cib.xml'), join(host.folder, 'attribute')];
  writeFileSync(cib, emitTarget(plan, 'cib.xml').value ?? '');
  mkdirSync(join(host.folder, 'bin'));
  const updater = `#!/bin/sh\nif [ "$3" = -U ]; then echo "$2=$4" >${attribute}; else rm -f ${attribute}; fi\n`;
  writeFileSync(join(host.folder, 'bin/attrd_updater'), updater, { mode: 0o755 });
  // The background process of a marked node then needs a fraction of a second instead of 16 s.
  writeFileSync(join(host.folder, 'bin/sleep'), '#!/bin/sh\nexec /bin/sleep 0.05\n', { mode: 0o755 });
  const variables = { CIB_file: cib, PATH: `${host.folder}/bin:${process.env['PATH']}` };
  const run = (action: string, interval = '0') =>
    host.runAgent(
      agent.replace('ocf:kp2pcm:', '') as AgentName,
      action,
      id,
      { ...attributes, CRM_meta_on_node: 'lb1', CRM_meta_interval: interval, arp_count: '1' },
      variables,
    ).status;
  return {
    host,
    run,
    monitor: () => run('monitor', '10000'),
    readMark: () => (existsSync(attribute) ? readFileSync(attribute, 'utf8').trim() : 'none'),
    editCib: (from: string | RegExp, to: string) =>
      replaceFile(cib, readFileSync(cib, 'utf8').replace(from, to)),
    backdateFailure: () => writeFileSync(join(host.folder, `state/kp2pcm-retry/${id}.failing`), '1\n'),
  };
}

afterEach(destroyTestHosts);

describe.skipIf(!ready).each(['standard', 'fast'] as const)('in the %s profile', (profile) => {
  it('an IPv6 VIP that cannot start reports success, marks the node, and starts after a repair', async () => {
    const { host, run, monitor, readMark } = await setUpMember(ipv6Vip, profile);
    host.run(disableIpv6(1));
    expect([run('start'), monitor(), run('monitor')]).toEqual([0, 0, 0]);
    expect(readMark()).toBe('kp_incomplete_vi_1=-51');
    host.run(disableIpv6(0));
    expect([monitor(), readMark()]).toEqual([0, 'none']);
    expect(listTestVips(host)).toContain('2001:db8:9::5/64');
    expect([run('stop'), run('monitor'), listTestVips(host)]).toEqual([0, 7, []]);
  });

  it('a route with an unreachable gateway never fails, and its mark lasts until the gateway is back', async () => {
    const { host, run, monitor, readMark, backdateFailure } = await setUpMember(route, profile);
    expect([run('start'), readMark()]).toEqual([0, 'none']);
    backdateFailure();
    expect([monitor(), run('stop'), readMark()]).toEqual([0, 0, 'kp_incomplete_vi_1=-51']);
    host.runIpCommands(['address add 100.64.0.2/24 dev eth0']);
    await expect.poll(readMark).toBe('none');
    expect(host.listRoutesAndRules().join()).not.toContain('10.9.0.0/16');
  });
});

describe.skipIf(!ready)('the wrapper', () => {
  it('restores a deleted route without a failure, unless the resource is unmanaged', async () => {
    const { host, run, monitor, readMark, editCib } = await setUpMember(route);
    host.runIpCommands(['address add 100.64.0.2/24 dev eth0']);
    run('start');
    host.runIpCommands(['route del 10.9.0.0/16']);
    expect([monitor(), readMark()]).toEqual([0, 'none']);
    host.runIpCommands(['route del 10.9.0.0/16']);
    editCib(/name="resource-stickiness" value="0"/, 'name="is-managed" value="false"');
    expect(monitor()).toBe(7);
  });

  it('marks a node without the interface at the probe, with a value that follows the scores', async () => {
    const lines = ['virtual_ipaddress_excluded {', '198.51.101.5/24 dev eth9 no_track', '}'];
    const { run, readMark, editCib } = await setUpMember(lines);
    expect([run('monitor'), readMark()]).toEqual([7, 'kp_incomplete_vi_1=-51']);
    editCib('score="150"', 'score="500"');
    await expect.poll(readMark).toBe('kp_incomplete_vi_1=-401');
    editCib('value="eth9"', 'value="eth1"');
    await expect.poll(readMark).toBe('none');
  });

  it('keeps that mark although the sleep of its background process is killed', async () => {
    const lines = ['virtual_ipaddress_excluded {', '198.51.101.5/24 dev eth9 no_track', '}'];
    const { host, run, readMark, editCib } = await setUpMember(lines);
    writeFileSync(join(host.folder, 'bin/sleep'), '#!/bin/sh\n/bin/sleep 0.05; exit 143\n');
    run('monitor');
    editCib('score="150"', 'score="500"');
    await expect.poll(readMark).toBe('kp_incomplete_vi_1=-401');
  });

  it('fails only on this node if the group has lost its rule', async () => {
    const lines = ['virtual_ipaddress_excluded {', '198.51.101.5/24 dev eth9 no_track', '}'];
    const { run, readMark, editCib } = await setUpMember(lines);
    editCib(/kp_incomplete_/g, 'other_');
    expect([run('start'), readMark()]).toEqual([5, 'none']);
  });
});
