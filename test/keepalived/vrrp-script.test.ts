import { describe, expect, it } from 'vitest';
import { splitCommandIntoWords } from '../../src/keepalived/tracking/vrrp-script.ts';
import { parseKeepalivedConf } from './understand-text.ts';

describe('splitCommandIntoWords', () => {
  it.each([
    ['\\x22double', ['-ouble']],
    ['\\x0041 \\x4g', ['A', '\x04g']],
    ['a\\0b \\x00 c', ['a', '', 'c']],
    ['c\\c@d \\cA', ['c', '\x01']],
    ['\\1018', ['A8']],
    ['a\u00a0b', ['a\u00a0b']],
  ])('splits %j into %j', (text, words) => {
    expect(splitCommandIntoWords(text)).toEqual(words);
  });

  it('fails if the command ends with a backslash', () => {
    expect(splitCommandIntoWords('a\\')).toBeUndefined();
  });
});

describe('a vrrp_script', () => {
  const parseScriptArguments = (...lines: string[]) =>
    parseKeepalivedConf(`vrrp_script chk {\n${lines.join('\n')}\n}`).value.scripts[0]?.argv;

  it('uses the last script line that has balanced quotes', () => {
    expect(parseScriptArguments('script "/bin/first"', 'script "/bin/it\'s"')).toEqual(['/bin/first']);
    expect(parseScriptArguments('script "/bin/it\'s"', 'script "/bin/second"')).toEqual(['/bin/second']);
  });

  it('treats "<" as a file test only if the path is in the same word', () => {
    expect(parseScriptArguments('script "</etc/hostname"')).toEqual(['test', '-r', '/etc/hostname']);
    expect(parseScriptArguments('script "\'< /etc/hostname\'"')).toEqual(['test', '-r', '/etc/hostname']);
    expect(parseScriptArguments('script "< /etc/hostname"')).toBeUndefined();
  });

  it('keeps reverse from an earlier weight line', () => {
    const { value } = parseKeepalivedConf(
      'vrrp_script chk {\nscript /bin/a\nweight -5 reverse\nweight -7\n}',
    );
    expect(value.scripts[0]).toMatchObject({ weight: -7, reverse: true });
  });
});
