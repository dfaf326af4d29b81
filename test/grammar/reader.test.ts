import { describe, expect, it } from 'vitest';
import { preprocessNodeConfiguration } from '../../grammar/reader/read-node.ts';
import { decodeText } from '../../grammar/source/file-tree.ts';
import { createMemoryTree } from '../memory-tree.ts';

function preprocessFiles(files: Record<string, string>, configId = 'lb1') {
  const outcome = preprocessNodeConfiguration({
    path: 'keepalived.conf',
    configId,
    files: createMemoryTree(files),
  });
  return {
    lines: outcome.value.logical.lines.map(({ text }) => text),
    codes: outcome.diagnostics.map(({ code }) => code),
    diagnostics: outcome.diagnostics,
    readerLines: outcome.value.readerLines,
  };
}

function preprocessIntoLines(text: string, configId?: string): string[] {
  return preprocessFiles({ 'keepalived.conf': text }, configId).lines;
}

describe('comment removal', () => {
  it.each([
    ['# all of it', []],
    ['! all of it', []],
    ['state MASTER # here', ['state MASTER']],
    ['state MASTER!here', ['state MASTER']],
    ['auth_pass pa#ss', ['auth_pass pa']],
    ['script "a # b ! c" # d', ['script "a # b ! c"']],
    ["script 'a # b'", ["script 'a"]],
    ['vrrp_instance a\\#b', ['vrrp_instance a']],
    ['debug 1 # x \\', ['debug 1\\']],
    ['   \t', []],
  ])('turns %j into the lines %j', (text, expected) => {
    expect(preprocessIntoLines(text)).toEqual(expected);
  });

  it('keeps an escaped # in global_defs', () => {
    expect(preprocessIntoLines('global_defs {\n router_id a\\#b\n}')).toContain('router_id a#b');
  });

  it('warns about a # inside a word, and does not show the word', () => {
    const { diagnostics } = preprocessFiles({
      'keepalived.conf': 'router_id secret#word\nauth_pass secret#word',
    });
    expect(diagnostics.map(({ code }) => code)).toEqual(['KP035', 'KP056']);
    expect(JSON.stringify(diagnostics)).not.toContain('secret');
  });
});

describe('braces', () => {
  const block = ['a', '{', 'b', '}', 'c', '{', '}'];
  it.each([
    'a {\nb\n}\nc {\n}',
    'a{b}c{}',
    'a\n\n# x\n{ b\n} c { }',
    'a { b } c\r\n{\r\n}\r\n',
    '\ta\t{\tb\t}\tc\t{\t}',
  ])('in %j are split onto lines of their own, whatever the layout', (text) => {
    expect(preprocessIntoLines(text)).toEqual(block);
  });

  it('are plain text inside double quotes', () => {
    expect(preprocessIntoLines('script "awk {print}"')).toEqual(['script "awk {print}"']);
  });

  it('that are nested 10,000 deep cause exactly one error', () => {
    const { codes } = preprocessFiles({ 'keepalived.conf': 'a {\n'.repeat(10_000) });
    expect(codes).toEqual(['KP030']);
  });
});

describe('variable substitution', () => {
  it.each([
    ['$A=66\npriority $A', ['priority 66']],
    ['$A=66\npriority ${A}', ['priority 66']],
    ['$A=b\nx "${A}c"', ['x "bc"']],
    ['$A=$B\n$B=5\np $A', ['p 5']],
    ['$A=1\np $A\n$A=2\np $A', ['p 1', 'p 2']],
    ['$A=1\n$A/24', ['$A/24']],
    ['p $A\n$A=1', ['p $A']],
    ['$A=\\\nx 1 \\\ny 2\n$A', ['x 1', 'y 2']],
    ['$A=\\\nx {\\\ny 2 }\\\n\nb\n$A', ['b', 'x', '{', 'y 2', '}']],
    ['p ${_INSTANCE} ${_PWD}', ['p lb1 /etc/keepalived']],
    ['p "a${_HASH}b${_BANG}"', ['p "a#b!"']],
    ['p a${_HASH}b', ['p a']],
    ['$A = 1', ['$A = 1']],
  ])('turns %j into the lines %j', (text, expected) => {
    expect(preprocessIntoLines(text)).toEqual(expected);
  });

  it.each(['$A=${A}2\np $A', '$A=${B}\n$B=${A}\np ${A}', '$A=${B}${B}\n$B=${A}\np $A'])(
    'reports the circular definition in %j',
    (text) => {
      expect(preprocessFiles({ 'keepalived.conf': text }).codes).toEqual(['KP020']);
    },
  );

  it('warns about a variable that is not substituted because a slash follows it', () => {
    const { codes, lines } = preprocessFiles({ 'keepalived.conf': '$IP=10.0.0.1\nv {\n$IP/24\n}' });
    expect(codes).toEqual(['KP021']);
    expect(lines).toContain('$IP/24');
  });
});

describe('the expansion of ~SEQ and ~LST', () => {
  it.each([
    ['~SEQ(I,3) a${I}', ['a1', 'a2', 'a3']],
    ['~SEQ(I,0) a${I}', ['a1', 'a0']],
    ['~SEQ(I,5,3) a${I}', ['a5', 'a4', 'a3']],
    ['~SEQ(I,1,3,9) a${I}', ['a1', 'a4', 'a7']],
    ['~SEQx(I,9,11) a${I}', ['a9', 'aa', 'ab']],
    ['~SEQ(I,2) ~SEQ(J,2) a${I}${J}', ['a11', 'a12', 'a21', 'a22']],
    ['$N=2\n~SEQ(I,$N) a${I}', ['a1', 'a2']],
    ['~LST(N,x,y) a${N}', ['ax', 'ay']],
    ['~LST({A,B},{1,2},{3}) a${A}b${B}', ['a1b2', 'a3b']],
    ['~LST({A,B},1,{}) a${A}b${B}', ['a1b', 'ab']],
    ['~LST(A,1,,3) a${A}', ['a1', 'a', 'a3']],
    ['~SEQ(1,2) a', ['a', 'a']],
    ['~SEQ(I,) a${I}', ['a1', 'a0']],
  ])('turns %j into the lines %j', (text, expected) => {
    expect(preprocessIntoLines(text)).toEqual(expected);
  });

  it.each([
    '~SEQ(I,1,0,5) a${I}',
    '~SEQ(I,3x) a',
    '~SEQ I,2 a',
    '~SEQ(I) a',
    '~LST(A) a',
    '~LST(A,b c,d) a',
    '~LST(A,1,{2,3}) a',
  ])('reports and drops the malformed line %j', (text) => {
    expect(preprocessFiles({ 'keepalived.conf': text })).toMatchObject({ lines: [], codes: ['KP024'] });
  });
});

describe('a line with an @node condition', () => {
  const text = '@lb1 a 1\n@lb2 b 2\n@^lb1 c 3\n@^lb2 d 4\n@lb1\n@lb1 @lb1 e';
  it('is read only on that node, and with @^node only on the others', () => {
    expect(preprocessIntoLines(text, 'lb1')).toEqual(['a 1', 'd 4', '@lb1 e']);
    expect(preprocessIntoLines(text, 'lb2')).toEqual(['b 2', 'c 3']);
  });

  it('is recorded as not effective if the condition does not match', () => {
    const { readerLines } = preprocessFiles({ 'keepalived.conf': '@lb3 priority 1' });
    expect(readerLines).toMatchObject([{ kind: 'condition', label: '@lb3', effective: false }]);
  });
});

describe('an include that is not a plain line of its own', () => {
  const buildFilesWithIncludes = (text: string) => ({
    'keepalived.conf': text,
    'a.conf': 'a1\na2',
    'b.conf': 'b1',
    'sub/a.conf': 'sub a',
    'sub/b.conf': 'sub b',
    'nested.conf': 'n {\ninclude a.conf\n}',
  });
  const preprocessIntoOneLine = (text: string) =>
    preprocessFiles(buildFilesWithIncludes(text)).lines.join(' ');

  it.each([
    ['after a brace', 'k { include a.conf\n}', 'k { a1 a2 a1 a2 }'],
    ['after an @node condition', '@lb1 include b.conf', 'b1 b1'],
    ['the word include comes from a variable', '$I=include\n$I b.conf', 'b1 b1'],
    ['the included file has an include too', '@lb1 include nested.conf', 'n { a1 a2 } n { a1 a2 }'],
    [
      'in ~LST, where the last file comes first',
      '~LST(f,a,b) include ${f}.conf\nend',
      'b1 a1 a2 b1 a1 a2 end',
    ],
  ])('is read twice, as in Keepalived, with a warning: %s', (_, text, expected) => {
    expect(preprocessIntoOneLine(text)).toBe(expected);
    expect(preprocessFiles(buildFilesWithIncludes(text)).codes).toContain('KP014');
  });

  it.each([
    ['the file name contains a variable', '$F=b\ninclude ${F}.conf', 'b1'],
    ['after the brace of global_defs', 'global_defs { include b.conf\n}', 'global_defs { b1 }'],
    ['in a multi-line variable', '$T=\\\ninclude a.conf\\\ninclude b.conf\n$T', 'b1 a1 a2'],
  ])('is read once, without that warning: %s', (_, text, expected) => {
    expect(preprocessIntoOneLine(text)).toBe(expected);
    expect(preprocessFiles(buildFilesWithIncludes(text)).codes).not.toContain('KP014');
  });

  it('in ~LST resolves each path relative to the previously included file', () => {
    const { lines, codes } = preprocessFiles(buildFilesWithIncludes('~LST(f,a,b) include sub/${f}.conf'));
    expect(lines).toEqual(['sub a', 'sub a']);
    expect(codes).toEqual(['KP014', 'KP015', 'KP010']);
  });

  it('in ~LST gets one warning about the reverse order, and none for a single file', () => {
    expect(preprocessFiles(buildFilesWithIncludes('~LST(f,a,b,a,b) include ${f}.conf')).codes).toEqual([
      'KP014',
      'KP015',
    ]);
    expect(preprocessFiles(buildFilesWithIncludes('~LST(f,a) include ${f}.conf')).codes).toEqual(['KP014']);
  });

  it.each([
    ['2.1.5', 'k { b1 }', []],
    ['2.2.8', 'k { b1 b1 }', ['KP014']],
    ['2.4.0', 'k { b1 }', ['KP014']],
  ] as const)('after { is read by Keepalived %s as %j', (release, expected, codes) => {
    const tree = createMemoryTree(buildFilesWithIncludes('k { include b.conf\n}'));
    const outcome = preprocessNodeConfiguration({
      path: 'keepalived.conf',
      configId: 'lb1',
      files: tree,
      release,
    });
    expect(outcome.value.logical.lines.map(({ text }) => text).join(' ')).toBe(expected);
    expect(outcome.diagnostics.map(({ code }) => code)).toEqual(codes);
  });

  it('warns of a comment that makes Keepalived crash', () => {
    const tree = { 'keepalived.conf': '@lb1 include a.conf', 'a.conf': '# comment\nb' };
    expect(preprocessFiles(tree).diagnostics[0]?.detail).toContain('crash');
    expect(preprocessFiles({ ...tree, 'a.conf': ' # comment\nb' }).diagnostics[0]?.detail).not.toContain(
      'crash',
    );
  });
});

describe('an included file', () => {
  it('is inserted in place, with relative paths, wildcards and nested includes', () => {
    const files = {
      'keepalived.conf': 'a {\ninclude conf.d/*.conf\n}',
      'conf.d/1.conf': 'b\ninclude more/x.conf',
      'conf.d/2.conf': 'c',
      'conf.d/more/x.conf': 'd',
    };
    expect(preprocessFiles(files).lines).toEqual(['a', '{', 'b', 'd', 'c', '}']);
  });

  it('may close a block that another file opened', () => {
    expect(preprocessFiles({ 'keepalived.conf': 'a {\ninclude end.conf', 'end.conf': 'b }' }).lines).toEqual([
      'a',
      '{',
      'b',
      '}',
    ]);
  });

  it.each([
    ['include missing.conf', ['KP010']],
    ['include directory', ['KP010']],
    ['include closed.conf', ['KP062']],
    ['include none/*.conf', ['KP011']],
    ['includem missing.conf', ['KP013']],
    ['includew none/*.conf', ['KP013']],
    ['includem none/*.conf', ['KP013']],
    ['includem folder/*.conf', ['KP011']],
    ['includeb none/*.conf', ['KP011']],
    ['includeb {end,none}.conf', ['KP013']],
    ['includeb {directory,none}/*.conf', ['KP013']],
    ['includeb {end,none*}.conf', []],
    ['includea {end,none}.conf', ['KP013']],
    ['includew {end,none}.conf', []],
    ['include {end,none}.conf', []],
    ['includer missing.conf', ['KP010']],
    ['include keepalived.conf', ['KP012']],
  ])('named by %j causes the messages %j', (text, codes) => {
    const files = {
      'keepalived.conf': text,
      folder: 'directory',
      'closed.conf': 'forbidden',
      'end.conf': '',
    } as const;
    expect(preprocessFiles(files).codes).toEqual(codes);
  });

  it('that includes its parent file causes exactly one error', () => {
    const files = { 'keepalived.conf': 'include a.conf', 'a.conf': 'include keepalived.conf' };
    expect(preprocessFiles(files).codes).toEqual(['KP012']);
  });
});

describe('source positions', () => {
  it('keep the original file, line and column through includes, variables and braces', () => {
    const files = { 'keepalived.conf': '$A=7\nx {\n  include y.conf\n} z', 'y.conf': '  b $A c { d }' };
    const { value } = preprocessNodeConfiguration({
      path: 'keepalived.conf',
      configId: 'lb1',
      files: createMemoryTree(files),
    });
    const shown = value.logical.lines.map((line) => {
      const place = line.runs[0]?.place;
      return `${line.text} ${place?.file}:${place?.line}:${place?.column}`;
    });
    expect(shown).toEqual([
      'x keepalived.conf:2:1',
      '{ keepalived.conf:2:3',
      'b 7 c y.conf:1:3',
      '{ y.conf:1:10',
      'd y.conf:1:12',
      '} y.conf:1:14',
      '} keepalived.conf:4:1',
      'z keepalived.conf:4:3',
    ]);
  });
});

it('a line longer than Keepalived’s buffer continues as a line of its own', () => {
  const { lines } = preprocessFiles({ 'keepalived.conf': `# ${'x'.repeat(1021)}priority 7\nstate MASTER` });
  expect(lines).toEqual(['priority 7', 'state MASTER']);
});

it('a byte order mark becomes part of the first word, as in Keepalived, and is reported', () => {
  const { lines, codes } = preprocessFiles({ 'keepalived.conf': '\uFEFFglobal_defs {\n}' });
  expect(lines[0]).toBe('\uFEFFglobal_defs');
  expect(codes).toEqual(['KP003']);
});

it('a byte that is not UTF-8 is reported at its position, as KP002 in a comment and KP063 in a value', () => {
  const getLatin1MessageAndPosition = (text: string) => {
    const content = decodeText(Buffer.from(text, 'latin1'));
    const files = { read: () => content, match: () => [] };
    const [found] = preprocessNodeConfiguration({ path: 'lb1.conf', configId: 'lb1', files }).diagnostics;
    return [found?.code, found?.at?.line, found?.at?.column];
  };
  expect(getLatin1MessageAndPosition('a\n# für\n')).toEqual(['KP002', 2, 4]);
  expect(getLatin1MessageAndPosition('a\nfür\n')).toEqual(['KP063', 2, 2]);
  expect(getLatin1MessageAndPosition('a\nb "# für"\n')).toEqual(['KP063', 2, 7]);
});

it('a large log file is refused as a configuration, but a long leading comment is accepted', () => {
  const log = 'Dec 21 10:00:00 lb1 Keepalived_vrrp[812]: (VI_1) Entering MASTER STATE\n'.repeat(20_000);
  expect(preprocessFiles({ 'keepalived.conf': log })).toMatchObject({ lines: [], codes: ['KP001'] });
  const commented = `${'# Managed by a program\n'.repeat(60_000)}vrrp_instance VI_1 {\n}\n`;
  expect(preprocessFiles({ 'keepalived.conf': commented }).codes).toEqual([]);
});
