import { readFileSync } from 'node:fs';
import { createLexer, parse } from '../../../grammar/parse.ts';
import { preprocessNodeConfiguration } from '../../../grammar/reader/read-node.ts';
import { defaultRelease } from '../../../grammar/source/release.ts';
import { interpretKeepalivedConf } from '../../../src/keepalived/understand.ts';
import { assignDirectivesToBlocks } from '../../../src/keepalived/words/bind.ts';

// This script parses the keepalived.conf named on the command line. It prints the CPU time of each parsing stage in
// milliseconds, as JSON. The benchmark reading.mjs runs it.

const text = readFileSync(process.argv[2] ?? '', 'utf8');
const files = { read: () => ({ kind: 'text', text }) as const, match: () => [] };
const lexer = createLexer(true);

function measureCpuTime<T>(work: () => T): [T, number] {
  const before = process.cpuUsage();
  const result = work();
  const { user, system } = process.cpuUsage(before);
  return [result, (user + system) / 1000];
}

const [node, lines] = measureCpuTime(() =>
  preprocessNodeConfiguration({ path: 'a.conf', configId: 'a', files }),
);
const [ast, parsing] = measureCpuTime(() => parse(node.value.logical));
// Time the lexer separately. parse() includes lexing, so this time is subtracted from the parsing time below.
const [, lexing] = measureCpuTime(() => lexer.tokenize(node.value.logical.text));
const [, binding] = measureCpuTime(() => assignDirectivesToBlocks(ast.value, defaultRelease));
const [configuration, understanding] = measureCpuTime(() =>
  interpretKeepalivedConf(ast.value, 'a', 'a.conf'),
);
const errors = [...node.diagnostics, ...configuration.diagnostics].filter(
  ({ severity }) => severity === 'error',
);
if (errors.length > 0) throw new Error(errors[0]?.summary);
process.stdout.write(
  JSON.stringify({
    lines,
    lexing,
    parsing: parsing - lexing,
    binding,
    understanding: understanding - binding,
  }),
);
