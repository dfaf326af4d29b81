import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Plan } from '../../src/plan/plan.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { useTemporaryDirectory } from './cli-run.ts';

const { write, path, kp2pcm } = useTemporaryDirectory();

const nodes = ['lb1/', 'lb2/'];
const classic =
  'pidof nginx && exit 0\nsystemctl start nginx\nsleep 1\npidof nginx || systemctl stop keepalived';
/** No standby replaces this stop, so only --manage-services keeps the failover. */
const disabling = classic.replace('stop keepalived', 'disable --now keepalived');

function writePair(script: string, timing = 'interval 2\nfall 3'): void {
  const check = `vrrp_script web {\nscript /etc/keepalived/web.sh\n${timing}\n}\n`;
  for (const [index, node] of nodes.entries())
    write({
      [`${node}etc/keepalived/keepalived.conf`]:
        check + renderVrrpInstance({ priority: 150 - 50 * index, lines: 'track_script {\nweb\n}' }),
      [`${node}etc/keepalived/web.sh`]: `#!/bin/sh\n${script}\n`,
    });
}

const readText = (...parts: string[]): string => readFileSync(path(...parts), 'utf8');
const readPlan = (directory: string): Plan => JSON.parse(readText(directory, 'plan.json'));
const listCodes = ({ warnings = [] }: Plan): string[] => warnings.map(({ code }) => code);
const hasService = (directory: string): boolean =>
  JSON.stringify(readPlan(directory).resources).includes('systemd:nginx');

/** Returns the arguments of the advised command in a text, with a name for the third machine. */
function findAdvisedArguments(text: string): string[] {
  const [, words = ''] = /^ *kp2pcm (.* -o .*)$/m.exec(text) ?? [];
  return words.replace('HOST', 'witness').split(' ');
}

describe('the advice of the verdict', () => {
  it.each([['pidof nginx'], [classic], ['pidof nginx && curl -f http://127.0.0.1/']])(
    'is a command that makes the migration worth it, without a new warning: %s',
    async (script) => {
      writePair(script);
      const { stderr } = await kp2pcm(['--cluster-name', 'web', '-o', 'out', ...nodes]);
      const before = listCodes(readPlan('out'));
      const words = findAdvisedArguments(stderr);
      expect(words.join(' ')).toBe('--cluster-name=web --quorum-device witness -o out lb1/ lb2/');
      expect(stderr).not.toMatch(/Gain:|Cost:/);
      expect(readText('out', 'MIGRATION.md')).not.toMatch(/Gain:|Cost:/);
      expect(stderr).toContain('worth it if you need protection from split brain');
      const followed = await kp2pcm(words);
      expect(followed.stderr).toContain('Verdict: the migration is worth it');
      expect(readText('out', 'MIGRATION.md')).toMatch(/only one side keeps the VIPs.*needs 2 of 3 votes/s);
      expect(followed.stderr).not.toContain('gains and costs');
      expect(before).toEqual(expect.arrayContaining(listCodes(readPlan('out'))));
    },
  );

  it.each([[[]], [['--agents', 'fast', '--cluster-name', 'web']], [['--keepalived', '2.3']]])(
    'has a command in the report that keeps the options %j',
    async (options) => {
      writePair('pidof nginx');
      const files = ['a=lb1/', 'lb2/'];
      await kp2pcm([...options, '-o', 'out', ...files]);
      await kp2pcm(findAdvisedArguments(readText('out', 'MIGRATION.md')));
      await kp2pcm([...options, '--quorum-device', 'witness', '-o', 'wanted', ...files]);
      expect(readPlan('migration')).toEqual(readPlan('wanted'));
      expect(await kp2pcm(['--check', '-o', 'out'])).toMatchObject({ exitCode: 0 });
    },
  );

  it('keeps the quorum device and --no-companion in the command of the report', async () => {
    writePair(disabling);
    await kp2pcm(['--quorum-device', 'vote', '--no-companion', '-o', 'out', ...nodes]);
    expect(findAdvisedArguments(readText('out', 'MIGRATION.md')).join(' ')).toBe(
      '--quorum-device=vote --no-companion --manage-services -o migration lb1/ lb2/',
    );
  });

  it('leaves out --manage-services without a risk, and the report offers it', async () => {
    writePair('pidof nginx');
    await kp2pcm(['-o', 'out', ...nodes]);
    expect(readText('out', 'MIGRATION.md')).toContain('manage the services** with `--manage-services`');
    expect(readText('out', 'RUNBOOK.md')).toMatch(/--manage-services.*moves no VIP while a service starts/);
    expect(readPlan('out').advice?.options).toEqual(['--quorum-device', 'HOST']);
  });

  it.each([
    ['pidof nginx', 'interval 2\nfall 3', '6.6 s'],
    ['pidof nginx', 'interval 2\nweight -60', '5.6 s'],
    ['pidof nginx', 'weight -5', undefined],
    [classic, 'interval 2\nfall 3\nweight -5', '3.6 s'],
  ])('leads to a report with the time of the check %j with %j: %s', async (script, timing, time) => {
    writePair(script, timing);
    await kp2pcm(['--manage-services', '-o', 'out', ...nodes]);
    const rows = readText('out', 'MIGRATION.md').match(/^\|[^|\n]* A service fails.*/gm);
    expect(rows?.at(-1)?.split(' | ')[1]).toBe(time);
  });

  it('names the new failback of a check that stopped Keepalived, before and after it is followed', async () => {
    writePair(disabling);
    const { stderr } = await kp2pcm(['-o', 'out', ...nodes]);
    const before = readPlan('out').advice?.costs.join();
    await kp2pcm(findAdvisedArguments(stderr));
    for (const text of [before, readText('out', 'MIGRATION.md')]) expect(text).toContain('now fail back');
  });

  it('has the recorded command in the comment on a pull request', async () => {
    writePair('pidof nginx');
    mkdirSync(path('base'));
    await kp2pcm(['-o', 'out', ...nodes]);
    const { stdout } = await kp2pcm(['diff', '--recursive', '--format', 'markdown', 'base', '.']);
    expect(stdout).toContain('```sh\nkp2pcm --quorum-device HOST -o out lb1/ lb2/\n```');
  });

  it.each(['pidof httpd', 'test -e /run/ready'])(
    'leaves out --manage-services if that causes a warning or has no effect: %s',
    async (script) => {
      writePair(script);
      await kp2pcm(['-o', 'out', ...nodes]);
      expect(readPlan('out').advice?.options).toEqual(['--quorum-device', 'HOST']);
    },
  );

  it('is absent if the options leave a risk', async () => {
    writePair('curl -f http://127.0.0.1/ || systemctl disable --now keepalived');
    await kp2pcm(['-o', 'out', ...nodes]);
    expect(readPlan('out').advice).toBeUndefined();
  });
});

describe('an output directory of 0.6.0', () => {
  /** That release found no service in the script, with or without the option. */
  async function writeEarlierDirectory(options: readonly string[]): Promise<void> {
    writePair('true');
    await kp2pcm([...options, '-o', 'out', ...nodes]);
    const { heldBackChecks: _, advice: __, ...plan } = readPlan('out');
    writeFileSync(path('out', 'plan.json'), JSON.stringify(plan));
    writeFileSync(
      path('out', 'kp2pcm.sha256'),
      readText('out', 'kp2pcm.sha256').replace(/^.* plan\.json\n/m, ''),
    );
    writePair(disabling);
  }

  it('keeps its resources under the same command, until the user follows the advice', async () => {
    await writeEarlierDirectory(['--manage-services']);
    expect(await kp2pcm(['regenerate', 'out'])).toMatchObject({ exitCode: 0 });
    const { stderr } = await kp2pcm(['--manage-services', '-o', 'out', ...nodes]);
    expect(hasService('out')).toBe(false);
    expect(await kp2pcm(findAdvisedArguments(stderr))).toMatchObject({ exitCode: 0 });
    expect(hasService('out')).toBe(true);
  });

  it('gets the service when the user adds --manage-services', async () => {
    await writeEarlierDirectory([]);
    await kp2pcm(['--manage-services', '-o', 'out', ...nodes]);
    expect(hasService('out')).toBe(true);
    expect(await kp2pcm(['--check', '-o', 'out'])).toMatchObject({ exitCode: 0 });
  });
});
