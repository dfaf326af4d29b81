import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { useTemporaryDirectory } from '../cli/cli-run.ts';
import { planNodes } from '../memory-tree.ts';
import { type InstanceOptions, renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';

const { write, path, kp2pcm } = useTemporaryDirectory();

/** Writes the files of a pair into a directory, and translates them into its subdirectory `out`. */
async function writeTree(tree: string, instance: InstanceOptions = {}, pattern = 'lb#.conf'): Promise<void> {
  const { lb1, lb2 } = renderVrrpPair(instance);
  const [first, second] = [pattern.replace('#', '1'), pattern.replace('#', '2')];
  write({ [`${tree}/${first}`]: lb1, [`${tree}/${second}`]: lb2 });
  await kp2pcm(['-o', 'out', first, second], { cwd: path(tree) });
}

const balancer =
  'virtual_server 192.0.2.1 80 {\nlb_kind DR\nprotocol TCP\nreal_server 192.0.2.21 80 {\n}\n}\n';

test('a comment above a virtual server changes neither the plan ID nor the code of the scripts', async () => {
  await writeTree('old', { before: balancer });
  await writeTree('new', { before: `# A comment.\n${balancer}` });
  const { stdout } = await kp2pcm(['diff', 'old/out', 'new/out']);
  expect(stdout).toMatch(/^The cluster stays the same\. Only comments/);
});

test('a load balancer keeps the plan ID that an earlier release gave it, until its VIPs change', () => {
  const texts = renderVrrpPair({ before: balancer });
  const { plan } = planNodes(texts);
  const earlierPlan = { ...plan, planId: '0123456789ab' };
  expect(planNodes(texts, { earlierPlan }).plan.planId).toBe('0123456789ab');
  expect(planNodes(texts, { earlierPlan: { ...plan, planId: '../x' } }).plan.planId).toBe(plan.planId);
  const changed = renderVrrpPair({ before: balancer, addresses: ['192.0.2.9/24'] });
  expect(planNodes(changed, { earlierPlan }).plan.planId).toBe(planNodes(changed).plan.planId);
});

test('the diff reports changed script code for an edited script, but not for functions that a new VIP needs', async () => {
  await writeTree('old');
  await writeTree('new', { addresses: ['192.0.2.1/24', '192.0.2.2/24'] });
  expect((await kp2pcm(['diff', 'old/out', 'new/out'])).stdout).toMatch(
    /^(?![\s\S]*Script code)[\s\S]*192\.0\.2\.2/,
  );
  write({ 'new/out/check.sh': `${readFileSync(path('new/out/check.sh'), 'utf8')}reboot\n` });
  expect((await kp2pcm(['diff', 'old/out', 'new/out'])).stdout).toContain(
    'Script code has changed in check.sh.',
  );
});

test('the summary of a changed priority does not mention the -unreported constraints that change with it', async () => {
  const check = { before: 'vrrp_script c {\nscript /usr/bin/c\n}\n', lines: 'track_script {\nc\n}' };
  await writeTree('old', check);
  await writeTree('new', check);
  write({ 'new/lb1.conf': renderVrrpInstance({ ...check, priority: 160 }) });
  const { summary, commands } = JSON.parse((await kp2pcm(['diff', '--format', 'json', 'old', 'new'])).stdout);
  expect(commands.join()).toContain('-unreported');
  expect(summary.join()).toContain('is now 160 on lb1');
  expect(summary.join()).not.toContain('-unreported');
});

test.each(['lb#.conf', 'lb#/etc/keepalived/keepalived.conf'])(
  'diff --recursive and regenerate notice the file of a new node beside %s',
  async (pattern) => {
    for (const tree of ['old', 'new']) await writeTree(tree, {}, pattern);
    write({ [`new/${pattern.replace('#', '9')}`]: renderVrrpInstance({ id: 9 }) });
    expect((await kp2pcm(['diff', '-r', 'old', 'new'])).exitCode).toBe(0);
    const file = pattern.replace('#', '3');
    write({ [`new/${file}`]: renderVrrpInstance({ priority: 50 }) });
    const { exitCode, stdout } = await kp2pcm(['diff', '-r', 'old', 'new']);
    expect([exitCode, stdout]).toEqual([
      1,
      expect.stringContaining(`The new file ${file} has the VIP 192.0.2.1`),
    ]);
    const check = await kp2pcm(['regenerate', '--check', 'new']);
    expect([check.exitCode, check.stderr]).toEqual([0, expect.stringContaining(`[KP583]: new/${file} has`)]);
    // A file that was there before the change is not part of the change.
    write({ [`old/${file}`]: renderVrrpInstance({ priority: 50 }) });
    expect((await kp2pcm(['diff', '-r', 'old', 'new'])).exitCode).toBe(0);
  },
);

test('regenerate does not mistake an included file for the configuration of a new node', async () => {
  write({
    'vips.conf': renderVrrpInstance(),
    'lb1.conf': 'include vips.conf\n',
    'lb2.conf': 'include vips.conf\n',
  });
  await kp2pcm(['-o', 'out', 'lb1.conf', 'lb2.conf']);
  const { stdout, stderr } = await kp2pcm(['regenerate', '--check']);
  expect([stdout, stderr.includes('KP583')]).toEqual(['1 output directory: 1 up to date\n', false]);
});
