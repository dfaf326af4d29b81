import { expect, it } from 'vitest';
import { compareBundles } from '../../../src/diff/compare-output-directories.ts';
import { renderMarkdown } from '../../../src/diff/render.ts';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import { nameFeaturesOutsideStableTier, tiers } from '../../../src/emit/report/tiers.ts';
import { getResourceLookupTables } from '../../../src/plan/contents.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { useTemporaryDirectory } from '../../cli/cli-run.ts';
import { getFixturePlans } from '../../docs/fixture-plans.ts';
import { planNodes } from '../../memory-tree.ts';
import { type Form, forms, listKeepalivedFiles, listNodes } from '../../nodes/gate/forms.ts';
import { judgeNodes } from '../../obstacles/judged-nodes.ts';
import { renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';
import { renderReportText, renderRunbookText } from './sample-reports.ts';

const { write, path, kp2pcm } = useTemporaryDirectory();

async function planForm([name, form]: readonly [string, Form]): Promise<Plan> {
  const nodes = listNodes(form);
  for (const node of nodes)
    for (const [file, text] of Object.entries(listKeepalivedFiles(form, node)))
      write({ [`${name}/${node}${file}`]: text });
  if (form.settings) write({ [`${name}/kp2pcm.yaml`]: JSON.stringify(form.settings) });
  const files = form.usesMainCommand ? [`${nodes[0]}/etc/keepalived/keepalived.conf`] : nodes;
  const settings = form.settings ? ['--companion', 'kp2pcm.yaml'] : [];
  const words = ['--emit', 'plan', ...form.options, ...settings, ...files];
  const { exitCode, stdout, stderr } = await kp2pcm(words, { cwd: path(name) });
  expect(exitCode, stderr).toBe(0);
  return JSON.parse(stdout);
}

const planGate = (): Promise<Plan[]> => Promise.all(Object.entries(forms).map(planForm));

/** Returns the first lines of migrate.sh, the report, and the comment on a new cluster. */
const renderForReviewers = (plan: Plan): string[] =>
  [
    emitArtefacts(plan, ['migrate.sh'])[0]?.text.split('\n', 20).join('\n') ?? '',
    renderReportText(plan),
    renderMarkdown(
      compareBundles({ artefacts: [] }, { plan, artefacts: emitArtefacts(plan, ['plan.json']) }),
    ),
  ].map((text) => text.replaceAll(/[`\\]/g, '').replaceAll(/\n# +/g, ' '));

it('a form of the gate uses each stable feature that a plan can show', async () => {
  const plans = await planGate();
  const stable = tiers.flatMap(({ name, features }) => (name === 'Stable' ? features : []));
  const shown = stable.flatMap(([name, isUsedBy]) => (isUsedBy ? { name, isUsedBy } : []));
  expect(shown.length).toBeGreaterThan(10);
  expect(shown.filter(({ isUsedBy }) => !plans.some(isUsedBy)).map(({ name }) => name)).toEqual([]);
});

it('the NFS form is stable, but not as a pair or without its fencing', async () => {
  const { nfs } = forms;
  const nodes = ['lb1', 'lb2'];
  const devices = { switch: { agent: 'fence_switch', nodes } };
  const plans = await Promise.all([
    planForm(['whole', nfs]),
    planForm(['pair', { ...nfs, nodes, settings: { ...nfs.settings, fencing: { devices } } }]),
    planForm(['unfenced', { ...nfs, settings: { ...nfs.settings, fencing: 'none' } }]),
  ]);
  expect(plans.map(nameFeaturesOutsideStableTier)).toEqual([
    '',
    'Limited: fencing devices in a pair.',
    'Limited: disks without fencing.',
  ]);
});

it.each([
  ['nginx', 'Limited: `--manage-services`.'],
  ['postgresql', 'Limited: `--manage-services`. Experimental: databases and DRBD.'],
  ['mariadb', 'Limited: `--manage-services`. Experimental: databases and DRBD.'],
  ['redis-server', 'Limited: `--manage-services`. Experimental: databases and DRBD.'],
  ['drbd', 'Limited: `--manage-services`. Experimental: databases and DRBD.'],
  ['nfs-server', "Limited: the kernel's NFS server, `--manage-services`."],
])('a pair that manages the unit %s is named %j', (unit, text) => {
  const before = `vrrp_script chk {\nscript "/usr/bin/systemctl is-active ${unit}"\n}\n`;
  const files = renderVrrpPair({ before, lines: 'track_script {\nchk\n}' });
  expect(nameFeaturesOutsideStableTier(planNodes(files, { manageServices: true }).plan)).toBe(text);
});

it('a bare pair uses only two features, so no feature is found in the gate by accident', () => {
  const { plan } = planNodes(renderVrrpPair({ lines: 'track_interface {\neth0\n}' }));
  const used = tiers.flatMap(({ features }) => features.filter(([, isUsedBy]) => isUsedBy?.(plan)));
  expect(used.map(([name]) => name)).toEqual(['two nodes', 'IPv4 VIPs']);
});

it('a plan counts as stable only if the gate has each kind of its resources', async () => {
  // The gate's simulated power switch stands for every fencing device, and its units stand for every unit.
  const listKinds = (plan: Plan): string[] =>
    getResourceLookupTables(plan).primitives.map(
      ({ origin, agent }) => `${origin.rule} ${agent.replace(/^(stonith|systemd):.*/, '$1')}`,
    );
  const tested = new Set((await planGate()).flatMap(listKinds));
  const stable = [...getFixturePlans().values()].filter((plan) => nameFeaturesOutsideStableTier(plan) === '');
  expect(stable.length).toBeGreaterThan(10);
  expect([...new Set(stable.flatMap(listKinds))].filter((kind) => !tested.has(kind))).toEqual([]);
});

it('reviewers read the features outside the stable tier, and the runbook says what to do', () => {
  const { plan } = planNodes(renderVrrpPair({ before: 'global_defs {\nvrrp_notify_fifo /run/states\n}\n' }), {
    agents: 'fast',
  });
  for (const text of renderForReviewers(plan))
    expect(text).toContain(' Limited: --agents fast. Experimental: FIFOs.');
  expect(renderRunbookText(plan)).toContain('Limited: Try it on test machines first.');
});

it.each([
  ['ignore', ''],
  ['stop', 'Limited: another quorum policy than the default.'],
] as const)('a bare pair with --quorum %s is named %j', (quorum, text) => {
  expect(nameFeaturesOutsideStableTier(planNodes(renderVrrpPair(), { quorum }).plan)).toBe(text);
});

it.each([
  ['multicast', false, 'Limited: VRRP on a network without a Corosync link.'],
  ['unicast', true, ''],
])('a pair with %s on two networks is stable only with a Corosync link on each', (_, isUnicast, text) => {
  const renderNode = (own, peer) =>
    ['192.0.2', '198.51.100']
      .map((subnet, index) =>
        renderVrrpInstance({
          id: index + 1,
          interface: `eth${index}`,
          priority: 200 - own,
          addresses: [`${subnet}.50/24`],
          lines: isUnicast ? `unicast_src_ip ${subnet}.${own}\nunicast_peer {\n${subnet}.${peer}\n}` : [],
        }),
      )
      .join('');
  const { plan } = planNodes({ lb1: renderNode(1, 2), lb2: renderNode(2, 1) });
  expect(nameFeaturesOutsideStableTier(plan)).toBe(text);
});

it.each([
  [['rhel 9.4', 'rhel 9.4'], 'rhel 9.4'],
  [['ubuntu 24.04', 'debian 11'], 'debian 11 and ubuntu 24.04'],
  [['debian 12', 'rocky 8.10 <b>'], 'rocky 8.10'],
])('reviewers read that %j is experimental', (systems, names) => {
  const { plan } = judgeNodes({ facts: systems.map((distribution) => ({ distribution })) });
  for (const text of renderForReviewers(plan))
    expect(text).toContain(` Experimental: ${names} (only Debian 12 and 13 are tested).`);
});

it('reviewers read nothing about tiers for a pair on Debian 12 and 13', () => {
  const { plan } = judgeNodes({ facts: [{ distribution: 'debian 12' }, { distribution: 'debian 13' }] });
  for (const text of renderForReviewers(plan)) expect(text).not.toMatch(/Limited:|Experimental:|tested/);
});

it('without facts, the first lines name the tested systems', () => {
  expect(renderForReviewers(judgeNodes({}).plan)[0]).toContain('tested only on Debian 12 and 13.');
});
