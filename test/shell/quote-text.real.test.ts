import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { quoteForSystemd } from '../../src/shell/quote-text.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { parseKeepalivedConf } from '../keepalived/understand-text.ts';
import { translateNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const splitter = fileURLToPath(new URL('systemd-words.py', import.meta.url));

function splitLinesWithSystemd(lines: readonly string[]): string[][] {
  const output = execFileSync('/usr/bin/python3', [splitter], {
    input: JSON.stringify(lines),
    encoding: 'utf8',
  });
  return JSON.parse(output) as string[][];
}

const specialCharacterText = fc
  .array(fc.constantFrom(...'%$"\'\\;#{}~*@-+!: \t\n\r\u0001\u007faéx7日😀'), { maxLength: 12 })
  .map((characters) => characters.join(''));
const withoutNul = fc.string({ unit: 'grapheme' }).filter((text) => !text.includes('\0'));
const word = fc.oneof(
  specialCharacterText,
  withoutNul,
  fc.constantFrom(...hostileTexts, '', ';', '%n', '%%', '$HOME', '${HOME}', '$$', '\\x41', '\\;', '-', '@'),
);

// The test needs systemd's shared library. Check for systemd-analyze, because its package installs that library.
const ready = ['python3', 'systemd-analyze'].every(requireTool);

describe.skipIf(!ready)('the command line parser of the installed systemd', () => {
  it('reads any words that quoteForSystemd has quoted back unchanged', async () => {
    await fc.assert(
      fc.property(fc.array(fc.array(word, { maxLength: 5 }), { minLength: 20, maxLength: 20 }), (lists) => {
        const lines = lists.map((words) => ['/bin/x', ...words.map(quoteForSystemd)].join(' '));
        expect(splitLinesWithSystemd(lines)).toEqual(lists.map((words) => ['/bin/x', ...words]));
      }),
      { numRuns: 15 },
    );
  });

  it('reads the arguments, user and group of startup_script unchanged from the generated drop-in', () => {
    const text = `global_defs {\nstartup_script "/etc/start '50%' '$HOME' ;x 'a b' \\\\ #1" "us er" "gr%p"\n}\n${renderVrrpInstance()}`;
    const { plan } = translateNodes({ lb1: text, lb2: text });
    const [unit] = plan?.files.filter(({ path }) => path.includes('pacemaker.service.d')) ?? [];
    const line = /^ExecStartPre=-(.*)$/m.exec(unit?.content ?? '')?.[1] ?? '';
    const script = parseKeepalivedConf(text).value.globals.startupScript;
    expect(script?.argv).toContain('$HOME');
    expect(splitLinesWithSystemd([line])).toEqual([
      [
        ...['/usr/sbin/runuser', '-u', 'us er', '-g', 'gr%p', '--'],
        ...['/usr/bin/timeout', `${script?.timeoutSeconds}`, ...(script?.argv ?? [])],
      ],
    ]);
  });
});
