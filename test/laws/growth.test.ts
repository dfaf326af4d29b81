import { describe, expect, it } from 'vitest';
import { preprocessNodeConfiguration } from '../../grammar/reader/read-node.ts';
import { createMemoryTree, listDiagnosticCodes } from '../memory-tree.ts';
import { importKp2pcmWithStepCounter } from './counted-sources.ts';

const generateRepeatedText = (count: number, line: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => line(index)).join('');

const buildInstanceBlock = (inside: string, index = 0, addresses = `10.${index >> 8}.${index & 255}.1/8\n`) =>
  `vrrp_instance V${index} {
interface eth${index >> 7}
virtual_router_id ${(index & 127) + 1}
virtual_ipaddress {
${addresses}}
${inside}}
`;

/** Builders for large configurations. Each builder repeats one kind of element `count` times. */
const configurationBuilders: Readonly<Record<string, (count: number) => string>> = {
  'closing braces': (count) => '}\n'.repeat(count),
  'empty blocks': (count) => '{\n}\n'.repeat(count),
  'braces in one line': (count) => `${'{}'.repeat(count)}\n`,
  'unknown keywords and blocks': (count) =>
    generateRepeatedText(count + 300, (index) => `unknown${index} ${index % 2 === 0 ? 'x' : '{\na\n}'}\n`),
  comments: (count) => '# comment\n'.repeat(count),
  definitions: (count) =>
    generateRepeatedText(count, (index) => `$D${index}=${index}\n`) +
    buildInstanceBlock(generateRepeatedText(count, (index) => `priority $D${index}\n`)),
  'iterations of ~SEQ': (count) => `~SEQ(i, 1, ${count}) router_id $i\n`,
  'missing includes': (count) => generateRepeatedText(count, (index) => `include x${index}\n`),
  'a long line': (count) => `x ${'a '.repeat(20 * count)}\n`,
  'one long word': (count) => `x ${'a'.repeat(40 * count)}\n`,
  'addresses of one instance': (count) =>
    buildInstanceBlock(
      '',
      0,
      generateRepeatedText(count, (index) => `10.${index >> 8}.${index & 255}.1/8\n`),
    ),
  'tracked scripts of one instance': (count) =>
    generateRepeatedText(count, (index) => `vrrp_script c${index} {\nscript "/bin/true"\n}\n`) +
    buildInstanceBlock(`track_script {\n${generateRepeatedText(count, (index) => `c${index}\n`)}}\n`),
  'tracked interfaces of one instance': (count) =>
    buildInstanceBlock(`track_interface {\n${generateRepeatedText(count, (index) => `e${index}\n`)}}\n`),
  'scripts with the same name': (count) =>
    generateRepeatedText(count, () => 'vrrp_script c {\nscript "/bin/true"\n}\n'),
  'instances with scripts of their own': (count) =>
    generateRepeatedText(count, (index) => `vrrp_script c${index} {\nscript "/bin/true"\n}\n`) +
    generateRepeatedText(count, (index) => buildInstanceBlock(`track_script {\nc${index}\n}\n`, index)),
  'instances that share the check of a service': (count) =>
    'vrrp_script c {\nscript "/usr/bin/killall -0 haproxy"\n}\n' +
    generateRepeatedText(count, (index) => buildInstanceBlock('track_script {\nc\n}\n', index)),
  'instances of one sync group': (count) =>
    generateRepeatedText(count, (index) => buildInstanceBlock('', index)) +
    `vrrp_sync_group G {\ngroup {\n${generateRepeatedText(count, (index) => `V${index}\n`)}}\n}\n`,
  'sync groups': (count) =>
    generateRepeatedText(count, (index) => buildInstanceBlock('', index)) +
    generateRepeatedText(count, (index) => `vrrp_sync_group G${index} {\ngroup {\nV${index}\n}\n}\n`),
  passwords: (count) =>
    generateRepeatedText(count, (index) =>
      buildInstanceBlock(`authentication {\nauth_type PASS\nauth_pass pw${index}xx\n}\n`, index),
    ),
  'virtual servers': (count) =>
    generateRepeatedText(
      count,
      (index) => `virtual_server 10.3.${index >> 8}.${index & 255} 80 {\nlb_algo rr\n}\n`,
    ) + buildInstanceBlock(''),
};

describe('the preprocessor', () => {
  it.each([
    ['a recursive definition', '$A=x $B\n$B=$A $A\n$A\n', 'KP020'],
    ['nested ~SEQ loops with too many iterations', '~SEQ(i, 1, 9000) ~SEQ(j, 1, 9000) a\n', 'KP032'],
    ['a ~SEQ with too many iterations', '~SEQ(i, 1, 5000000) a\n', 'KP032'],
    ['nested ~SEQ loops that produce only comments', '~SEQ(i, 1, 9000) ~SEQ(j, 1, 9000) # a\n', 'KP032'],
    [
      'multi-line definitions that grow exponentially',
      `$A0=\\\na\n${generateRepeatedText(40, (index) => `$A${index + 1}=\\\n$A${index}\\\n$A${index}\n`)}$A40\n`,
      'KP032',
    ],
    [
      'single-line definitions that grow exponentially',
      `$A0=xxxxxxxx\n${generateRepeatedText(40, (index) => `$A${index + 1}=\${A${index}}\${A${index}}\n`)}$A40\n`,
      'KP032',
    ],
  ])('stops with an error at %s', (_what, text, code) => {
    const files = createMemoryTree({ 'lb1.conf': text });
    expect(
      listDiagnosticCodes(preprocessNodeConfiguration({ path: 'lb1.conf', configId: 'lb1', files })),
    ).toContain(code);
  });
});

describe('the number of steps in a translation', async () => {
  const sources = await importKp2pcmWithStepCounter();

  function countTranslationSteps(text: string): number {
    const before = sources.countedSteps;
    const { plan } = sources.translateSingleFile(text);
    if (plan) sources.emitArtefacts(plan);
    return sources.countedSteps - before;
  }

  it.each(Object.entries(configurationBuilders))(
    'grows linearly with the size of the input: %s',
    (_what, buildConfiguration) => {
      // Translate once as a warm-up, so that one-time initialisation is not counted in the measurements.
      countTranslationSteps(buildConfiguration(4));
      const [small, middle, large] = [
        countTranslationSteps(buildConfiguration(16)),
        countTranslationSteps(buildConfiguration(32)),
        countTranslationSteps(buildConfiguration(64)),
      ];
      expect(middle).toBeGreaterThan(small);
      // Compare the extra steps from size 32 to 64 with those from 16 to 32, which cancels out the fixed cost. The ratio
      // is 2 for linear growth, and would be 4 for quadratic growth.
      expect((large - middle) / (middle - small)).toBeLessThan(2.1);
    },
  );
});
