import { describe, expect, it } from 'vitest';
import { listDiagnosticCodes, planNodes, translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';

const buildExcludedVipsBlock = (entry: string) => `virtual_ipaddress_excluded {\n${entry}\n}`;
const listPlannedVips = ({ plan }: ReturnType<typeof planNodes>) =>
  plan.instances.flatMap(({ addresses }) => addresses.map(({ address }) => address));

describe.each(['standard', 'fast'] as const)('in the %s profile', (agents) => {
  it.each(['0.0.0.0', '0.0.0.0/24', '::', '::1', 'ff02::fb'])(
    'the entry %s does not become a VIP, but its link is monitored',
    (entry) => {
      const translation = planNodes(renderVrrpPair({ lines: buildExcludedVipsBlock(`${entry} dev wan0`) }), {
        agents,
      });
      const { plan, diagnostics } = translation;
      expect(listPlannedVips(translation)).toEqual(['192.0.2.1']);
      expect(plan.resources).toContainEqual(
        expect.objectContaining({ attributes: expect.objectContaining({ interface: 'wan0' }) }),
      );
      const outcomes = plan.fates.filter(({ path }) => path.includes(`excluded/${entry}`));
      const loss = {
        fate: 'approximate',
        reason: expect.stringMatching(/wan0 is still monitored.*sends none/),
      };
      expect(outcomes).toMatchObject([loss, loss]);
      expect(diagnostics.filter(({ code }) => code === 'KP171')).toHaveLength(1);
    },
  );
});

it.each(['::1 dev lo', 'ff02::fb autojoin', '224.0.0.251'])(
  'the entry %s becomes a VIP, because the kernel accepts it',
  (entry) => {
    expect(listPlannedVips(planNodes(renderVrrpPair({ lines: buildExcludedVipsBlock(entry) })))).toHaveLength(
      2,
    );
  },
);

it('an instance with only 0.0.0.0 and a notify script has no VIP, and gets messages about both', () => {
  const translation = planNodes(
    renderVrrpPair({ addresses: ['0.0.0.0'], lines: 'notify_master /opt/promote' }),
  );
  expect(listPlannedVips(translation)).toEqual([]);
  expect(listDiagnosticCodes(translation)).toEqual(expect.arrayContaining(['KP171', 'KP347']));
});

it('0.0.0.0 on only one node still causes the warning that the nodes list different VIPs', () => {
  const lb1 = renderVrrpInstance({ priority: 150, addresses: ['192.0.2.1/24', '0.0.0.0'] });
  expect(listDiagnosticCodes(translateNodes({ lb1, lb2: renderVrrpInstance() }))).toContain('KP204');
});

it('a static 0.0.0.0 is left out of the script for static addresses', () => {
  const before = 'static_ipaddress {\n0.0.0.0 dev eth1\n198.51.100.7/24 dev eth1\n}\n';
  const translation = planNodes(renderVrrpPair({ before }));
  const installed = translation.plan.files
    .filter(({ path }) => path.includes('static'))
    .map(({ content }) => content);
  expect(installed.join('')).toContain('198.51.100.7/24');
  expect(installed.join('')).not.toContain('0.0.0.0');
  expect(listDiagnosticCodes(translation)).toContain('KP171');
});
