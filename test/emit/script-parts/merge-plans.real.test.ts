import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { addParametersForNewerAgents } from '../../../src/emit/commands/release-parameters.ts';
import { renderCibXml } from '../../../src/emit/targets/cib.ts';
import type { AgentProfile, Plan } from '../../../src/plan/plan.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { readStoredFile } from '../../earlier-releases/stored/archive.ts';
import { translatedCases } from '../../fixtures.ts';
import { planNodes } from '../../memory-tree.ts';
import { requireTool } from '../../require-tool.ts';
import { renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';
import { normaliseCib } from '../targets/cib-content.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-merge-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const writeTemporaryFile = (name: string, text: string): string => {
  const file = join(folder, name);
  writeFileSync(file, text);
  return file;
};

const program = fileURLToPath(new URL('../../../templates/scripts/migrate/merge-plans.py', import.meta.url));

/**
 * Runs merge-plans.py to update a cluster from the plan `before` to the plan `after`. `live` can edit the cluster's CIB
 * first, to simulate manual changes. Returns the script's output, the intermediate CIB and the final CIB.
 */
function runMergePlansScript(before: Plan, after: Plan, live: (cib: string) => string = (cib) => cib) {
  const [old, fresh] = [renderCibXml(before), renderCibXml(after)];
  const [first, next] = [join(folder, 'first.xml'), join(folder, 'next.xml')];
  // Pass the new plan first, then the earlier plans. List the new plan among the earlier plans too, as happens after an
  // interrupted run of migrate.sh.
  const plans = [fresh, old, fresh].map((text, index) => writeTemporaryFile(`${index}.xml`, text));
  const words = [program, writeTemporaryFile('live.xml', live(old)), first, next, ...plans];
  const { status, stdout, stderr } = spawnSync('/usr/bin/python3', words, { encoding: 'utf8' });
  expect(stderr).toBe('');
  expect(status).toBe(0);
  return { said: stdout, first: readFileSync(first, 'utf8'), cib: readFileSync(next, 'utf8') };
}

const planTwoNodeCluster = (
  addresses: readonly string[],
  more = '',
  priority = 150,
  name = 'VI_1',
  agents: AgentProfile = 'standard',
): Plan => {
  const before = `vrrp_script web {\nscript "/bin/true"\n${more}\n}\n`;
  const instanceSettings = { before, name, lines: 'track_script {\nweb\n}', addresses };
  const lb1 = renderVrrpInstance({ ...instanceSettings, priority });
  return planNodes({ lb1, lb2: renderVrrpInstance({ ...instanceSettings, priority: 100 }) }, { agents }).plan;
};
const [one, two, three] = ['192.0.2.10/24', '192.0.2.11/24', '192.0.2.12/24'] as const;

const listGroupMembers = (cib: string) =>
  normaliseCib(cib).resources.flatMap((resource) => {
    const { id, members } = resource as { id: string; members?: readonly string[] };
    return members ? [`${id}: ${members.join(' ')}`] : [];
  });

describe.skipIf(!requireTool('python3'))('merge-plans.py, which updates the CIB to a new plan,', () => {
  it('adds transition-delay to a cluster that lacks it, and removes it with a plan that lacks it', () => {
    const { plan } = planNodes(renderVrrpPair());
    const without = {
      ...plan,
      properties: plan.properties.filter(({ name }) => name !== 'transition-delay'),
    };
    expect(runMergePlansScript(without, plan).cib).toContain('name="transition-delay" value="100ms"');
    expect(runMergePlansScript(plan, without).cib).not.toContain('name="transition-delay"');
  });

  it('produces the configuration of the new plan, whatever the old plan was', () => {
    // Test only every fourth fixture, because testing all of them takes about 15 seconds.
    const plans = translatedCases
      .filter((_, index) => index % 4 === 0)
      .map(({ name }) => [name, getFixturePlan(name)] as const);
    for (const [index, [name, plan]] of plans.entries()) {
      const [previousName, before] = plans.at(index - 1) ?? [name, plan];
      expect(normaliseCib(runMergePlansScript(before, plan).cib), `${previousName} to ${name}`).toEqual(
        normaliseCib(renderCibXml(plan)),
      );
    }
  });

  it('first adds new and changed VIPs at the end of their group, and then restores the order of the plan', () => {
    const { first, cib } = runMergePlansScript(
      planTwoNodeCluster([one, two]),
      planTwoNodeCluster([three, '192.0.2.10/25', two]),
    );
    expect(listGroupMembers(first)).toEqual(['VI_1: vip-192.0.2.11 vip-192.0.2.12 vip-192.0.2.10']);
    expect(listGroupMembers(cib)).toEqual(['VI_1: vip-192.0.2.12 vip-192.0.2.10 vip-192.0.2.11']);
  });

  it('replaces a VIP or route that gets another resource agent without stopping it', () => {
    const texts = renderVrrpPair({
      addresses: [one],
      lines: 'virtual_routes {\n198.51.100.0/24 via 192.0.2.254 dev eth0\n}',
    });
    const fast = planNodes(texts, { agents: 'fast' }).plan;
    const standard = planNodes(texts, { agents: 'standard' }).plan;
    expect(runMergePlansScript(fast, standard).said).toMatch(/^release ip-VI_1 route-198.51.100.0-24$/m);
    expect(runMergePlansScript(standard, fast).said).toMatch(
      /^release vip-192.0.2.10 route-198.51.100.0-24$/m,
    );
    expect(runMergePlansScript(fast, fast).said).toMatch(/^release$/m);
  });

  it('switches a running service from the heartbeat agent to the kp2pcm wrapper without stopping it, even in a clone', () => {
    const companion = parseCompanion(`services:
      data: { follows: VI_1, filesystem: { device: tmpfs, directory: /srv, type: tmpfs } }
      web: { clone: true, nginx: {} }`);
    const { plan } = planNodes(renderVrrpPair(), { companion });
    const earlier: Plan = JSON.parse(JSON.stringify(plan).replaceAll('"ocf:kp2pcm:', '"ocf:heartbeat:'));
    expect(runMergePlansScript(earlier, plan).said).toMatch(/^release data web$/m);
  });

  it('defers new parameters of a running VIP, so that Pacemaker does not restart it', () => {
    const { plan } = planNodes(renderVrrpPair({ addresses: [one] }));
    const { said, cib } = runMergePlansScript(plan, addParametersForNewerAgents(plan));
    expect(said).toContain('later vip-192.0.2.10/check_link_status=false vip-192.0.2.10/proto=255 ; VI_1\n');
    expect(normaliseCib(cib)).toEqual(normaliseCib(renderCibXml(plan)));
  });

  it('removes arp_sender from a running VIP without a restart, also after an interrupted update', () => {
    const { plan } = planNodes(renderVrrpPair({ addresses: [one] }));
    const next: Plan = JSON.parse(
      JSON.stringify(plan, (key, value) => (key === 'arp_sender' ? undefined : value)),
    );
    for (const earlier of [plan, next]) {
      const { said, cib } = runMergePlansScript(earlier, next, () => renderCibXml(plan));
      expect(said).toContain('later vip-192.0.2.10/arp_sender= ; VI_1\n');
      expect(normaliseCib(cib)).toEqual(normaliseCib(renderCibXml(plan)));
    }
  });

  it('recognises a renamed group by its VIPs, and keeps the resources and constraints added by hand', () => {
    const added = '<primitive id="own" class="ocf" provider="heartbeat" type="Dummy"/></group>';
    const applyManualChanges = (cib: string) =>
      cib
        .replace('</group>', added)
        .replace('</constraints>', '<rsc_location id="mine" rsc="VI_1" node="lb3" score="5"/>$&');
    const { said: output, cib } = runMergePlansScript(
      planTwoNodeCluster([one]),
      planTwoNodeCluster([one], '', 150, 'VI_WEB'),
      applyManualChanges,
    );
    expect(listGroupMembers(cib)).toEqual(['VI_WEB: vip-192.0.2.10 own']);
    expect(cib).toContain('<rsc_location id="mine" rsc="VI_WEB"');
    expect(output).toMatch(/^had .*\nrelease\nunits\ngroup VI_WEB 192.0.2.10\n$/);
  });

  it('changes nothing in a second run, even if instances have swapped their names', () => {
    const planWithNamedInstances = (names: readonly string[], addresses: readonly string[]) => {
      const buildNodeConfig = (priority: number) =>
        names.map((name, index) =>
          renderVrrpInstance({ id: index + 1, name, priority, addresses: addresses.slice(index, index + 1) }),
        );
      const texts = { lb1: buildNodeConfig(150).join(''), lb2: buildNodeConfig(100).join('') };
      return planNodes(texts).plan;
    };
    const before = planWithNamedInstances(['VI_1', 'VI_2', 'VI_3'], [one, two, three]);
    for (const after of [
      planWithNamedInstances(['VI_1', 'VI_2'], [two, three]),
      planWithNamedInstances(['VI_2', 'VI_1', 'VI_3'], [one, two, three]),
    ]) {
      const { cib } = runMergePlansScript(before, after);
      const again = runMergePlansScript(before, after, () => cib);
      expect(listGroupMembers(again.cib)).toEqual(listGroupMembers(cib));
      expect(normaliseCib(again.cib)).toEqual(normaliseCib(cib));
      expect(again.said).not.toMatch(/^say/m);
    }
  });

  it('keeps a VIP added by hand to a group that leaves the plan, and takes it over if the new plan has its address', () => {
    const buildManualVipXml = (address: string) =>
      `<primitive id="own" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id="own-a"><nvpair id="own-ip" name="ip" value="${address}"/></instance_attributes></primitive></group>`;
    const createCibEditThatAddsVip = (address: string) => (cib: string) =>
      cib.replace(
        /<\/group>([\s\S]*)<\/configuration>/,
        `${buildManualVipXml(address)}$1<acls><acl_role id="ops"><acl_permission id="write" kind="write" reference="VI_1"/></acl_role></acls></configuration>`,
      );
    const groupRemoved = runMergePlansScript(
      planTwoNodeCluster([one]),
      planTwoNodeCluster([two], '', 150, 'VI_WEB'),
      createCibEditThatAddsVip('192.0.2.99'),
    );
    expect(listGroupMembers(groupRemoved.cib).sort()).toEqual(['VI_1: own', 'VI_WEB: vip-192.0.2.11']);
    expect(groupRemoved.said).toMatch(/^say VI_1 leaves the plan, but is kept .* added to it by hand: own$/m);
    const vipAdopted = runMergePlansScript(
      planTwoNodeCluster([one]),
      planTwoNodeCluster([one, two], '', 150, 'VI_WEB'),
      createCibEditThatAddsVip('192.0.2.11'),
    );
    expect(listGroupMembers(vipAdopted.cib)).toEqual(['VI_WEB: vip-192.0.2.10 vip-192.0.2.11']);
    expect(vipAdopted.said).toMatch(/^release own$/m);
    expect(vipAdopted.cib).toContain('reference="VI_WEB"');
  });

  it('reports a constraint of the administrator that is removed with its group, but not those of kp2pcm', () => {
    const planWithSecondInstance = (second: string) => {
      const buildNodeConfig = (priority: number) =>
        renderVrrpInstance({ name: 'VI_1', priority, addresses: [one] }) +
        second.replace('PRIORITY', `${priority}`);
      return planNodes({ lb1: buildNodeConfig(150), lb2: buildNodeConfig(100) }).plan;
    };
    const before = planWithSecondInstance(
      renderVrrpInstance({ id: 2, addresses: [two], lines: 'priority PRIORITY' }),
    );
    const own = ['mine', 'kp-cutover-VI_2'].map(
      (id) => `<rsc_location id="${id}" rsc="VI_2" node="lb2" score="-5"/>`,
    );
    const { said: output, cib } = runMergePlansScript(before, planTwoNodeCluster([one, two]), (text) =>
      text.replace('</constraints>', `${own.join('')}$&`),
    );
    expect(output.match(/^say .* (?:is removed|leaves the plan).*/gm)).toEqual([
      'say mine was added by hand, and is removed because the resource that it refers to is gone.',
    ]);
    expect(cib).not.toContain('"VI_2"');
  });

  it.each([
    ['list', 'vips-VI_WEB'],
    ['single', 'vip-192.0.2.50 vip-192.0.2.51 vip-2001-db8-77-50'],
  ] as const)('does not stop the VIPs of a stored plan with --addresses %s', (form, released) => {
    const read = (path: string) => readStoredFile(`1.0.0 with --addresses ${form}`, path);
    const { plan } = planNodes({ lb1: read('lb1.conf'), lb2: read('lb2.conf') }, { agents: 'fast' });
    const { said, cib } = runMergePlansScript(JSON.parse(read('out/plan.json')), plan);
    expect(said).toContain(`\nrelease ${released}\n`);
    expect(normaliseCib(cib)).toEqual(normaliseCib(renderCibXml(plan)));
  });

  it('keeps the order of VIPs that share one resource, and renames the resource with its group', () => {
    const { said: output, cib } = runMergePlansScript(
      planTwoNodeCluster([one, two, three], '', 150, 'VI_1', 'fast'),
      planTwoNodeCluster([three, two, one], '', 150, 'VI_WEB', 'fast'),
    );
    expect(listGroupMembers(cib)).toEqual(['VI_WEB: ip-VI_WEB']);
    expect(normaliseCib(cib).resources).toContainEqual(
      expect.objectContaining({
        id: 'ip-VI_WEB',
        attributes: expect.objectContaining({ ip: [one, two, three].join(' ') }),
      }),
    );
    expect(output).toContain('\nrelease ip-VI_1\n');
  });

  it('keeps changes made by hand, and reports one that the new plan overwrites', () => {
    const applyManualChanges = (cib: string) =>
      cib
        .replace('</group>', '<primitive id="own" class="ocf" provider="heartbeat" type="Dummy"/></group>')
        .replace(/value="60s"/, 'value="90s"')
        .replace(/(name="resource-stickiness" value=")0/, '$17')
        .replace(
          '</constraints>',
          '<rsc_location id="pattern" rsc-pattern="db-.*" node="lb3" score="5"/><rsc_location id="own-score" rsc="VI_1" node="lb3" score="5"/>$&',
        );
    const { said: output, cib } = runMergePlansScript(
      planTwoNodeCluster([one]),
      planTwoNodeCluster([one, two]),
      applyManualChanges,
    );
    const [group] = normaliseCib(cib).resources.filter(
      (resource) => (resource as { id: string }).id === 'VI_1',
    );
    expect(group).toMatchObject({
      members: ['vip-192.0.2.10', 'vip-192.0.2.11', 'own'],
      meta: { 'failure-timeout': '90s', 'resource-stickiness': '7' },
    });
    expect(cib).toContain('id="own-score"');
    expect(cib).toContain('id="pattern"');
    expect(output).not.toMatch(/^say/m);

    const checked = runMergePlansScript(
      planTwoNodeCluster([one], 'fall 3'),
      planTwoNodeCluster([one], 'fall 5'),
      (text) => text.replace(/(name="fall" value=")3"/, '$19"'),
    );
    expect(checked.said).toMatch(/^say check-web-\S*fall was changed by hand, and the plan overwrites/m);
  });
});
