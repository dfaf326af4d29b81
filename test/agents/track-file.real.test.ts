import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { computePriorityAdjustment } from '../../src/keepalived/election.ts';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { requireTool } from '../require-tool.ts';
import { TrackAgentSandbox } from './track-agent-sandbox.ts';

let sandbox: TrackAgentSandbox;
let file = '';

beforeEach(() => {
  sandbox = new TrackAgentSandbox();
  file = join(sandbox.folder, 'drain');
});
afterEach(() => sandbox.close());

const writeTrackedFile = (text: string) => writeFileSync(file, text);

/**
 * Pairs of the content of a tracked file and the number that Keepalived reads from it with strtol. `undefined` means
 * that Keepalived ignores the content and keeps the previous number.
 */
const contents: readonly (readonly [string, number | undefined])[] = [
  ['20\n', 20],
  ['-20', -20],
  ['+7', 7],
  [' \t\n 9 and more', 9],
  ['0x1F', 31],
  ['-0X10', -16],
  ['0x', 0],
  ['010', 8],
  ['09', 0],
  ['000000000000000000005', 5],
  ['', 0],
  ['\n', 0],
  ['drain', 0],
  ['- 5', 0],
  ['--5', 0],
  ['1e3', 1],
  ['7\x009', 7],
  [`${' '.repeat(126)}12`, 1],
  ['\u0661', 0],
  ['2147483648', 2147483648],
  ['-2147483648', -2147483648],
  ['2147483649', undefined],
  ['-2147483649', undefined],
  ['0xFFFFFFFFF', undefined],
  ['99999999999999999999999', undefined],
];

describe.skipIf(!requireTool('flock'))('ocf:kp2pcm:track with a file', () => {
  it('parses the number as Keepalived does, and keeps the previous value if the number is out of range', async () => {
    const path = (index: number) => `${file}-${index}`;
    for (const index of contents.keys()) {
      writeFileSync(path(index), '33');
      sandbox.startResource(`${index}`, { file: path(index) });
    }
    for (const index of contents.keys()) await sandbox.waitForAttributeHistory(`${index}`, ['33']);
    for (const [index, [text]] of contents.entries()) writeFileSync(path(index), text);
    for (const [index, [, value]] of contents.entries())
      await sandbox.waitForAttributeValue(`${index}`, computeExpectedAttributeValue(value ?? 33, 1, false));
  });

  it('reports the priority adjustment that follows from the value, the weight and reverse', async () => {
    const kinds = [1, -1, 2, -254, 0].flatMap((weight) =>
      [false, true].map((reverse) => ({ weight, reverse })),
    );
    writeTrackedFile('0');
    for (const [index, { weight, reverse }] of kinds.entries())
      sandbox.startResource(`${index}`, { file, weight: `${weight}`, ...(reverse && { reverse: 'true' }) });
    for (const value of [0, 1, -1, 127, -253, 254, 100000]) {
      writeTrackedFile(`${value}\n`);
      for (const [index, { weight, reverse }] of kinds.entries())
        await sandbox.waitForAttributeValue(
          `${index}`,
          computeExpectedAttributeValue(value, weight, reverse),
        );
    }
  });

  it('keeps the previous value while a writer has truncated the file and not yet written, as Keepalived does', async () => {
    writeTrackedFile('5');
    sandbox.startResource('a', { file });
    await sandbox.waitForAttributeHistory('a', ['5']);
    const descriptor = openSync(file, 'w');
    sandbox.monitorAndWaitForCheck('a');
    writeSync(descriptor, '7\n');
    closeSync(descriptor);
    await sandbox.waitForAttributeHistory('a', ['5', '7']);
    writeTrackedFile('');
    await sandbox.waitForAttributeHistory('a', ['5', '7', '0']);
  });

  it('reports 0 for a missing file or a directory, and the value once the file exists', async () => {
    sandbox.startResource('a', { file });
    await sandbox.waitForAttributeHistory('a', ['0']);
    writeTrackedFile('5');
    await sandbox.waitForAttributeHistory('a', ['0', '5']);
    rmSync(file);
    await sandbox.waitForAttributeHistory('a', ['0', '5', '0']);
    writeTrackedFile('5');
    await sandbox.waitForAttributeHistory('a', ['0', '5', '0', '5']);
    rmSync(file);
    mkdirSync(file);
    await sandbox.waitForAttributeHistory('a', ['0', '5', '0', '5', '0']);
  });

  it('ignores the file while its directory is missing, as Keepalived does, and tracks it once that exists', async () => {
    const folder = join(sandbox.folder, 'later');
    file = join(folder, 'drain');
    // Resource `a` checks that a missing directory is not treated as a file that contains 0. With weight 0 and
    // `reverse`, such a file would cause a FAULT.
    sandbox.startResource('a', { file, weight: '0', reverse: 'true' });
    sandbox.startResource('b', { file });
    for (const name of ['a', 'b']) await sandbox.waitForAttributeHistory(name, ['0']);
    const createDirectoryAndFile = () => {
      mkdirSync(folder);
      writeTrackedFile('3');
    };
    createDirectoryAndFile();
    await sandbox.waitForAttributeHistory('b', ['0', '3']);
    rmSync(folder, { recursive: true });
    await sandbox.waitForAttributeHistory('b', ['0', '3', '0']);
    createDirectoryAndFile();
    await sandbox.waitForAttributeHistory('b', ['0', '3', '0', '3']);
  });

  it('writes the initial value if the file is missing or may be overwritten, and only to a regular file', () => {
    sandbox.startResource('a', { file, init: '-12' });
    expect(readFileSync(file, 'utf8')).toBe('-12\n');
    writeTrackedFile('5\n');
    sandbox.startResource('a', { file, init: '-12' });
    expect(readFileSync(file, 'utf8')).toBe('5\n');
    // Backdate the file, because the agent overwrites only a file that was written before the last boot.
    utimesSync(file, 1, 1);
    sandbox.startResource('a', { file, init: '0', overwrite: 'true' });
    expect(readFileSync(file, 'utf8')).toBe('0\n');
    rmSync(file);
    mkdirSync(file);
    expect(sandbox.runResourceAction('start', 'a', { file, init: '4', overwrite: 'true' })).toMatchObject({
      status: 0,
      log: expect.stringContaining('not a regular file'),
    });
  });

  it('does not overwrite a value that was written since the boot, at the cutover or at a restart', () => {
    const parameters = { file, weight: '0', init: '1', overwrite: 'true' };
    writeTrackedFile('0\n');
    sandbox.startResource('a', parameters);
    sandbox.startResource('a', parameters);
    expect([readFileSync(file, 'utf8'), sandbox.getAttributeHistory('kp_a')]).toEqual(['0\n', ['0', '0']]);
  });

  it('does not follow a symbolic link when it writes the initial value', () => {
    const other = join(sandbox.folder, 'other');
    symlinkSync(other, file);
    sandbox.startResource('a', { file, init: '4' });
    expect(existsSync(other)).toBe(false);
    expect(readFileSync(file, 'utf8')).toBe('4\n');
  });

  it.each(['/bin/sh', '/bin/bash'])('tracks files with hostile names when it runs in %s', async (shell) => {
    for (const [index, text] of hostileTexts.entries()) {
      const path = join(sandbox.folder, text.replaceAll('/', '_'));
      sandbox.startResource(`${index}`, { file: joinAsShellWords([path]), init: `${index + 1}` }, shell);
    }
    for (const index of hostileTexts.keys())
      await sandbox.waitForAttributeHistory(`${index}`, [`${index + 1}`]);
    expect(existsSync('/tmp/kp2pcm-injected')).toBe(false);
  });
});

/**
 * Returns the node attribute value that the agent should set for a number in a tracked file. It is the priority
 * adjustment that Keepalived would apply, or -INFINITY for a FAULT.
 */
function computeExpectedAttributeValue(value: number, weight: number, reverse: boolean): string {
  const adjustment = computePriorityAdjustment({ kind: 'file', weight, reverse }, value);
  return adjustment === 'fault' ? '-INFINITY' : `${adjustment}`;
}
