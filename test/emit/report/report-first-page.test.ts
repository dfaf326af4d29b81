import { describe, expect, test } from 'vitest';
import { renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';
import { pair, renderReportText, renderRunbookText } from './sample-reports.ts';

describe('the report with its runbook', () => {
  const renderBoth = (plan: Plan) => renderReportText(plan) + renderRunbookText(plan);

  test('lists missing include files, and does not claim that Keepalived ignores them too', () => {
    const include = 'include more.conf\ninclude conf.d/*.conf\n';
    const text = renderReportText(planNodes(renderVrrpPair({ before: include })).plan);
    expect(text).toMatch(
      /Incomplete: these included files were missing[^#]*- include more\.conf \(lb1\.conf, lb2\.conf\)\n- include conf\.d/,
    );
    expect(text.match(/- include more/g)).toHaveLength(1);
    expect(text).not.toContain('Keepalived ignores them too');
    expect(renderReportText(pair)).not.toContain('Incomplete');
  });

  test('names the link-local VIP that a rollback briefly interrupts, and no other VIP', () => {
    const addresses = ['192.0.2.5/24', 'fe80::5/64'];
    const { plan } = planNodes({
      lb1:
        renderVrrpInstance({ addresses: ['192.0.2.5/24'] }) +
        renderVrrpInstance({ id: 2, addresses: ['fe80::5/64'] }),
      lb2:
        renderVrrpInstance({ addresses: ['192.0.2.5/24'] }) +
        renderVrrpInstance({ id: 2, addresses: ['fe80::5/64'] }),
    });
    expect(
      addresses.filter((address) =>
        renderBoth(plan).includes(`exception is ${address.replace(/\/.*/, '')}: `),
      ),
    ).toEqual(['fe80::5/64']);
  });

  test('says to run the scripts on the node that holds the most VIPs', () => {
    const single = renderVrrpPair({ priority: 1 });
    const buildInstanceWithTwoVips = (priority: number) =>
      renderVrrpInstance({ id: 2, priority, addresses: ['192.0.2.2/24', '192.0.2.3/24'] });
    const { plan } = planNodes({
      lb1: single.lb1 + buildInstanceWithTwoVips(100),
      lb2: single.lb2 + buildInstanceWithTwoVips(150),
    });
    expect(renderBoth(plan)).toContain('copy the directory to lb2 and');
    expect(renderBoth(pair)).toContain('copy the directory to lb1 and');
  });

  test('lists the packages that migrate.sh installs', () => {
    const [, list = ''] = /every node needs (.*?) \(/.exec(renderBoth(pair)) ?? [];
    expect(list).toContain('pacemaker, ');
    const [script] = renderMigrationScripts(pair, ['migrate.sh']);
    const installed = script?.text.match(/^ *needs_debian_packages .*/gm)?.join('\n');
    for (const name of list.split(', ')) expect(installed).toContain(name);
  });

  test('lists the fence agent packages for each distribution, and the files that must hold the passwords', () => {
    const secrets = [
      { placeholder: 'X', resource: 'f', parameter: 'password', kind: 'file', source: '/root/ipmi' },
    ] as const;
    const [device] = pair.resources.filter((resource) => resource.kind === 'primitive');
    const fence = { ...device, id: 'f', agent: 'stonith:fence_ipmilan' } as Plan['resources'][number];
    const text = renderBoth({ ...pair, secrets, resources: [...pair.resources, fence] });
    expect(text).toContain(
      "iputils-arping, bc, fence-agents (these are Debian's names; Ubuntu 24.04 uses resource-agents-base and resource-agents-extra; RHEL uses iputils, fence-agents-all; only Debian was tested)",
    );
    expect(text).toContain(
      'on the node where migrate.sh runs, write each password or key into the file /root/ipmi.',
    );
  });

  test('says by how much the location scores exceed the priorities', () => {
    const before = 'vrrp_script c {\nscript /bin/c\nweight -120\n}\n';
    const raised = planNodes(renderVrrpPair({ before, lines: 'track_script {\nc\n}' })).plan;
    expect(renderBoth(raised)).toContain("The score is Keepalived's priority + 1000.");
    expect(renderBoth(planNodes(renderVrrpPair()).plan)).toContain("The score is Keepalived's priority.");
  });

  test.each([
    ['notify_fault and notify_stop', '', 'lacks notify_fault and notify_stop.'],
    ['only notify_fault', 'notify_stop /bin/down', 'lacks notify_fault.'],
    ['nothing', 'notify_stop /bin/down\nnotify_fault /bin/down', undefined],
  ])('lists what is missing beside notify_backup: %s', (_, more, expectedText) => {
    const text = renderBoth(planNodes(renderVrrpPair({ lines: `notify_backup /bin/down\n${more}` })).plan);
    if (expectedText === undefined) expect(text).not.toContain('lacks notify_');
    else expect(text).toContain(expectedText);
  });
});
