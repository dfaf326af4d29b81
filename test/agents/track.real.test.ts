import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { joinArguments } from '../../src/mapping/script-arguments.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { statuses } from './agent-stage.ts';
import { TrackingStage } from './tracking-stage.ts';

let stage: TrackingStage;
beforeEach(() => {
  stage = new TrackingStage();
});
afterEach(() => stage.close());

const file = (name: string) => join(stage.folder, name);
const contentOf = (name: string) => (existsSync(file(name)) ? readFileSync(file(name), 'utf8') : '');

/** A zombie is not. */
function isAlive(pid: string): boolean {
  const stat = `/proc/${pid}/stat`;
  return existsSync(stat) && !/\) [ZX] /.test(readFileSync(stat, 'utf8'));
}

/** Ends with these numbers one after the other, and for good with the last one. */
function playedCheck(name: string, results: string): string {
  return stage.program(
    name,
    `#!/bin/sh
read -r left 2>/dev/null <${file(name)}.left || left=${results}
if [ "\${#left}" -gt 1 ]; then echo "\${left#?}"; else echo "$left" | tee ${file(name)}.over; fi >${file(name)}.left
exit "\${left%"\${left#?}"}"
`,
  );
}

describe.skipIf(!requireTool('python3'))('ocf:kp2pcm:track with a command', () => {
  it('changes the attribute after `fall` bad and `rise` good results in a row; the first one decides alone', async () => {
    const played: readonly (readonly [results: string, told: readonly string[]])[] = [
      ['0', ['0']],
      ['1', ['1']],
      ['0110110', ['0']],
      ['0111', ['0', '1']],
      ['01110101', ['0', '1']],
      ['011100', ['0', '1', '0']],
      ['10101', ['1']],
      ['100', ['1', '0']],
    ];
    for (const [results] of played) {
      const command = playedCheck(`check-${results}`, results);
      stage.start(results, { command, interval: '0.05', rise: '2', fall: '3' });
    }
    for (const [results] of played)
      await expect.poll(() => existsSync(file(`check-${results}.over`))).toBe(true);
    for (const [results, told] of played) await stage.told(results, told);
  });

  it('runs at its own interval, and takes that of the monitor where an earlier plan names none', async () => {
    const command = stage.program('check', `#!/bin/sh\necho >>${file('runs')}\n`);
    stage.start('own', { command, interval: '0.1' });
    await expect.poll(() => contentOf('runs').length).toBeGreaterThan(5);
    const earlier = { command: '/bin/true' };
    stage.start('earlier', earlier);
    const interval = () => /\0interval\0([^\0]*)\0uid\0/.exec(contentOf('state/kp2pcm/track/earlier'))?.[1];
    expect(interval()).toBe('0');
    const { status } = stage.of('monitor', 'earlier', { ...earlier, CRM_meta_interval: '7000' });
    expect([status, interval()]).toEqual([statuses.running, '7']);
  });

  it('answers a probe without running the check', async () => {
    const parameters = { command: `/usr/bin/touch ${file('mark')}`, interval: '100' };
    expect(stage.of('monitor', 'a', parameters).status).toBe(statuses.notRunning);
    stage.start('a', parameters);
    await stage.told('a', ['0']);
    rmSync(file('mark'));
    expect(stage.of('monitor', 'a', parameters).status).toBe(statuses.running);
    stage.start('b', { command: '/bin/true' });
    await stage.told('b', ['0']);
    expect(existsSync(file('mark'))).toBe(false);
  });

  it.each(['/bin/sh', '/bin/bash'])(
    'hands every argument over unchanged, without a shell between: %s',
    async (shell) => {
      const check = stage.program('check', `#!/bin/sh\nprintf '%s\\0' "$PWD" "$@" >${stage.record}\n`);
      const words = [...hostileTexts, '', '\u0001\u001b[0m', 'ends with a line feed\n'];
      stage.start('a', { command: joinArguments([check, ...words]), interval: '100' }, shell);
      await stage.told('a', ['0']);
      expect(readFileSync(stage.record, 'utf8').split('\0').slice(0, -1)).toEqual(['/', ...words]);
      expect(existsSync('/tmp/kp2pcm-injected')).toBe(false);
    },
  );

  it('ends a run that takes too long, with all its children, also one that ignores SIGTERM', async () => {
    const ignoring = `trap '' TERM; echo $BASHPID >>${stage.record}; while :; do sleep 0.1; done`;
    const checks = {
      child: `(${ignoring}) &\necho $$ >>${stage.record}\nwait`,
      itself: ignoring,
    };
    const begun = Date.now();
    for (const [name, text] of Object.entries(checks)) {
      const command = stage.program(name, `#!/bin/bash\n${text}\n`);
      stage.start(name, { command, interval: '100', timeout: '0.5' });
    }
    await stage.told('child', ['1']);
    await stage.told('itself', ['1']);
    expect(Date.now() - begun).toBeGreaterThan(2400);
    const pids = readFileSync(stage.record, 'utf8').trim().split('\n');
    expect(pids).toHaveLength(3);
    await expect.poll(() => pids.filter(isAlive)).toEqual([]);
  });

  it('ends a run in time though its resource has been stopped meanwhile', async () => {
    const check = `#!/bin/bash\necho $$ >>${stage.record}\nwhile :; do sleep 0.1; done\n`;
    stage.start('a', { command: stage.program('check', check), interval: '100', timeout: '0.8' });
    await expect.poll(() => readFileSync(stage.record, 'utf8')).not.toBe('');
    expect(stage.of('stop', 'a').status).toBe(0);
    await expect.poll(() => isAlive(readFileSync(stage.record, 'utf8').trim())).toBe(false);
    await stage.toldLast('a', 'gone');
  });

  it('tracks nothing while the command is not there, as Keepalived does, and begins when it comes', async () => {
    stage.start('a', { command: file('later'), interval: '0.1' });
    await stage.told('a', ['absent']);
    stage.program('later', '#!/bin/sh\nexit 1\n');
    await stage.told('a', ['absent', '1']);
  });

  it('finds a command without a slash in PATH, not among the words that the shell knows itself', async () => {
    stage.start('a', { command: 'test -e /' });
    stage.start('b', { command: 'no-such-command-anywhere' });
    stage.start('c', { command: 'validate' });
    await stage.told('a', ['0']);
    await stage.told('b', ['absent']);
    await stage.told('c', ['absent']);
  });

  it.skipIf(!requireRoot('the check changes its user'))(
    'runs the check as the user, with the group only',
    async () => {
      const { record } = stage;
      const check = stage.program(
        'check',
        `#!/bin/sh\necho "$1 $(id -un) $(id -gn) $(id -Gn)" >>${record}\n`,
      );
      const parameters = (id: string) => ({ command: `${check} ${id}`, interval: '100' });
      stage.start('a', { ...parameters('a'), user: 'nobody' });
      stage.start('b', { ...parameters('b'), user: 'nobody', group: 'daemon' });
      stage.start('c', parameters('c'));
      for (const name of ['a', 'b', 'c']) await stage.told(name, ['0']);
      expect(readFileSync(record, 'utf8').trim().split('\n').sort()).toEqual([
        'a nobody nogroup nogroup',
        'b nobody daemon daemon',
        'c root root root',
      ]);
    },
  );

  it('keeps its attribute when it is started again at once, and tells it again, and deletes it a little after its stop', async () => {
    const parameters = { command: '/bin/true', interval: '100' };
    stage.start('a', parameters);
    stage.start('b', parameters);
    await stage.told('a', ['0']);
    await stage.told('b', ['0']);
    // Pacemaker may have broken parameters by now.
    expect(stage.of('stop', 'b', { command: "'", name: '; rm' }).status).toBe(0);
    expect(stage.of('monitor', 'b', parameters).status).toBe(statuses.notRunning);
    stage.of('stop', 'a');
    await expect.poll(() => contentOf('state/kp2pcm/track/a')).toBe('');
    stage.start('a', parameters);
    await stage.told('b', ['0', 'gone']);
    // Told again: it may be another cluster, which knows nothing yet.
    expect(stage.attributes('kp_a')).toEqual(['0', '0']);
  });

  it('leaves the attribute of a node that can no longer run the check', async () => {
    const parameters = { command: '/bin/false', interval: '100' };
    for (const name of ['a', 'b']) stage.start(name, parameters);
    for (const name of ['a', 'b']) await stage.told(name, ['1']);
    const impossible = { ...parameters, user: 'no-such-user', CRM_meta_interval: '30000' };
    expect(stage.of('monitor', 'a', impossible).status).toBe(statuses.notInstalled);
    for (const name of ['a', 'b']) stage.of('stop', name, impossible);
    await stage.told('b', ['1', 'gone']);
    expect(stage.attributes('kp_a')).toEqual(['1', 'absent']);
  });
});
