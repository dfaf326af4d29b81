import { isIPv6 } from 'node:net';
import { expect, test } from 'vitest';
import { parseIpAddress } from '../../../src/keepalived/words/ip-address.ts';
import { getResourceLookupTables } from '../../../src/plan/contents.ts';
import { useTemporaryDirectory } from '../../cli/cli-run.ts';
import { planNodes } from '../../memory-tree.ts';
import { type InstanceOptions, renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';

const { write, kp2pcm } = useTemporaryDirectory();

async function runOnPair(words: readonly string[], instance: InstanceOptions): Promise<string> {
  const { lb1, lb2 } = renderVrrpPair(instance);
  write({ 'lb1.conf': lb1, 'lb2.conf': lb2 });
  return (await kp2pcm([...words, 'lb1.conf', 'lb2.conf'])).stdout;
}

const trackCommand = (command: string) => ({
  before: `vrrp_script c {\nscript "${command}"\ninterval 2\n}\n`,
  lines: 'track_script {\nc\n}',
});

test.each(['1.2.3.4::1', '1:1.2.3.4::', '1.2.3.4::', '::1.2.3.4', '1::1.2.3.4:1', '1:2:3:4:5:6:1.2.3.4'])(
  'kp2pcm and Node agree on whether %s is an IPv6 address',
  (text) => expect(parseIpAddress(text) !== undefined).toBe(isIPv6(text)),
);

test('the stickiness of all VIPs and routes of a group adds up to less than INFINITY', () => {
  const routes = Array.from({ length: 12 }, (_, index) => `10.${index}.0.0/16 via 192.0.2.254`);
  const { plan } = planNodes(
    renderVrrpPair({
      addresses: Array.from({ length: 90 }, (_, index) => `192.0.2.${index + 1}/24`),
      lines: ['nopreempt', 'virtual_routes {', ...routes, '}'],
    }),
  );
  const [group] = getResourceLookupTables(plan).groups;
  const total = Number(group?.meta['resource-stickiness']) * (group?.members.length ?? 0);
  // The total must also stay below the 100000 points of a node on which all routes can start.
  expect(total).toBeGreaterThan(80_000);
  expect(total).toBeLessThanOrEqual(90_000);
});

test('the report has a task for an NFS server that the plan does not move', async () => {
  const report = await runOnPair(
    ['--emit', 'report'],
    trackCommand('/usr/bin/systemctl is-active nfs-server'),
  );
  expect(report).toMatch(/^- \[ \] \*\*Decide whether the cluster should manage the NFS server.*nfs\.md/m);
});

test('the report has no task about fencing after --fencing none', async () => {
  expect(await runOnPair(['--emit', 'report'], {})).toContain('Decide on fencing');
  expect(await runOnPair(['--emit', 'report', '--fencing', 'none'], {})).not.toContain('Decide on fencing');
});

test.each([
  ['/usr/local/bin/pg_alive.sh', 'PostgreSQL'],
  ['/usr/bin/mysqladmin ping', 'MySQL or MariaDB'],
  ['/usr/bin/redis-cli ping', 'Redis'],
])(
  'init points to the manual for databases, and proposes no web server, for %s',
  async (command, database) => {
    const draft = (await runOnPair(['init'], trackCommand(command))).replaceAll('\n## ', ' ');
    expect(draft).toMatch(new RegExp(`${database}.*docs/guide/database.md`));
    expect(draft).not.toContain('nginx');
  },
);

test('init does not mistake the words "upgrade" and "redistribute" in a script path for a database', async () => {
  expect(await runOnPair(['init'], trackCommand('/opt/upgrade/redistribute.sh'))).not.toContain(
    'database.md',
  );
});

test('init puts its example NFS export below its example mount point if the real one is unknown', async () => {
  const { before, lines } = trackCommand('/usr/bin/systemctl is-active nfs-server');
  const draft = await runOnPair(['init'], {
    before,
    lines: [lines, 'notify_master "/bin/mount /dev/sdb1 data"'],
  });
  expect(draft.match(/directory: .*/g)?.map((line) => line.replaceAll('"', ''))).toEqual([
    'directory: /srv/data',
    'directory: /srv/data/share',
  ]);
});

test.each([
  ['that applies by default', '', 'Pacemaker monitors web at least this often.'],
  [
    'that kp2pcm.yaml sets',
    '    operations:\n      monitor: { interval: 30s }\n',
    'Pacemaker monitors web every 30s instead, as set in kp2pcm.yaml.',
  ],
])(
  'the outcome of a check that a service replaces describes the monitor interval %s',
  async (_, operations, reason) => {
    write({ 'kp2pcm.yaml': `services:\n  web:\n    agent: systemd:nginx\n    follows: VI_1\n${operations}` });
    const plan = await runOnPair(['--emit', 'plan'], trackCommand('/usr/bin/systemctl is-active nginx'));
    expect(plan).toContain(reason);
  },
);

test.each([
  ['0.5', 'longer than intended'],
  ['1.4', 'sooner than intended'],
])('the warning about advert_int %s says in which direction it is rounded', (seconds, effect) => {
  const { diagnostics } = planNodes(renderVrrpPair({ lines: `advert_int ${seconds}` }));
  expect(diagnostics.find(({ summary }) => summary.includes('is rounded'))?.detail).toContain(effect);
});

test('the manual step for the routes of an instance says so if all its VIPs are in other resource groups', () => {
  const lines = 'virtual_routes {\n10.0.0.0/8 via 192.0.2.254\n}';
  const text = renderVrrpInstance() + renderVrrpInstance({ id: 2, addresses: ['192.0.2.1/24'], lines });
  expect(
    planNodes({ lb1: text, lb2: text }).plan.manualSteps.map(({ instruction }) => instruction),
  ).toContainEqual(
    expect.stringContaining('All VIPs of the instance are in the resource groups of other instances'),
  );
});

test('comments in migrate.sh explain "rules=" and "@NODE" in the parameters of the notify agent', async () => {
  const { before, lines } = trackCommand('/usr/bin/c');
  const script = await runOnPair([], { before, lines: [lines, 'notify /usr/bin/note'] });
  const comments = script.replace(/\n *# /g, ' ');
  expect(comments).toContain('rules= repeats the location rules');
  expect(comments).toContain('the values after @NODE apply only to that node');
});
