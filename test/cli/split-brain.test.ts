import { beforeEach, describe, expect, it } from 'vitest';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const { write, kp2pcm } = useTemporaryDirectory();
const pair = ['lb1.conf', 'lb2.conf'];
const device = ['--quorum-device', 'qnetd'];
const watchdog = [...device, '--fencing', 'watchdog'];

beforeEach(() =>
  write({ 'lb1.conf': buildSampleKeepalivedConf(150), 'lb2.conf': buildSampleKeepalivedConf(100) }),
);

const printReport = async (...words: string[]) =>
  (await kp2pcm(['--emit', 'report', ...words, ...pair])).stdout;

describe('the options for protection against split brain', () => {
  it('are named in warning KP303, which does not advise --fencing none', async () => {
    const { stderr } = await kp2pcm(['check', ...pair]);
    expect(stderr).toContain('choose a quorum device, a watchdog or a fencing device');
    expect(stderr).not.toContain('--fencing none');
  });

  it('do not include a quorum device for three nodes, which cannot have one', async () => {
    write({ 'lb3.conf': buildSampleKeepalivedConf(50) });
    const { stderr } = await kp2pcm(['check', ...pair, 'lb3.conf']);
    expect(stderr).toContain('choose a watchdog');
    expect(stderr).not.toContain('quorum device');
  });

  it('are still offered with only a quorum device', async () => {
    const { stderr } = await kp2pcm(['check', ...device, ...pair]);
    expect(stderr).toMatch(/KP303.*\n.*It does not stop a node that hangs/);
  });

  it.each([
    [[], ['nothing'], 'every partition activates all VIPs'],
    [device, ['quorum device'], 'The other node releases its VIPs'],
    [watchdog, ['quorum device', 'watchdog'], 'The other node is reset by its watchdog'],
  ])(
    'are marked in the runbook for the arguments %j, and it or the report says what happens in a network partition',
    async (words, chosen, partition) => {
      const report = await printReport(...words);
      const { stdout: runbook } = await kp2pcm(['--emit', 'runbook', ...words, ...pair]);
      expect([...runbook.matchAll(/^\| \*\*(.*)\*\* \(this plan\)/gm)].map(([, name]) => name)).toEqual(
        chosen,
      );
      expect(words.length > 0 ? report : runbook).toContain(partition);
    },
  );

  it('are no longer an open decision in the report once fencing is set to none', async () => {
    expect(await printReport()).toContain('Decide on fencing');
    expect(await printReport('--fencing', 'none')).not.toContain('Decide on fencing');
    write({ 'kp2pcm.yaml': 'fencing: none\n' });
    expect(await printReport()).not.toContain('Decide on fencing');
  });
});

describe('kp2pcm diff', () => {
  it.each([
    [[], device, 'The quorum device qnetd is added.'],
    [[], device, 'The VIPs stay up while the quorum device changes'],
    [device, watchdog, 'Run rollback.sh, and then the new migrate.sh.'],
    [device, ['--quorum-device', 'other'], 'The quorum device other replaces qnetd.'],
    [device, [], 'The quorum device qnetd is removed.'],
    [device, watchdog, 'transition-delay'],
    [device, [], 'every partition activates all VIPs (split brain)'],
    [device, watchdog, 'Fencing is now on, with a watchdog'],
    [watchdog, device, 'Fencing is now off, and the watchdog is no longer used'],
  ])('from the options %j to %j prints: %s', async (before, after, sentence) => {
    await kp2pcm(['-o', 'old', ...before, ...pair]);
    await kp2pcm(['-o', 'new', ...after, ...pair]);
    const { stdout, exitCode } = await kp2pcm(['diff', 'old', 'new']);
    expect(stdout.replace(/\s+/g, ' ')).toContain(sentence);
    expect(exitCode).toBe(1);
  });
});

describe('kp2pcm survey', () => {
  it.each([
    [[], []],
    [device, ['quorum device']],
    [watchdog, ['quorum device', 'watchdog']],
  ])(
    'with the options %j lists the split brain protection, and keeps the options in the suggested command',
    async (words, protection) => {
      const [cluster] = JSON.parse(
        (await kp2pcm(['survey', '--format', 'json', ...words, '.'])).stdout,
      ).clusters;
      expect(cluster.protection).toEqual(protection);
      expect(cluster.command.includes('--quorum-device=qnetd')).toBe(words.length > 0);
    },
  );
});

describe('kp2pcm init', () => {
  it('writes hints for a quorum device and a watchdog that give a valid plan when they are followed', async () => {
    const { stdout } = await kp2pcm(['init', ...pair]);
    expect(stdout.replace(/\n## /g, ' ')).toContain('"fencing: watchdog"');
    write({
      'kp2pcm.yaml': `${stdout.replace(/^# (cluster:| {2}quorum-device:)/gm, '$1')}fencing: watchdog\n`,
    });
    const { cluster } = JSON.parse((await kp2pcm(['--emit', 'plan', ...pair])).stdout);
    expect(cluster).toMatchObject({ quorumDevice: { host: 'qnetd.example.com' }, fencing: 'watchdog' });
  });
});
