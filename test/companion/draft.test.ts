import { describe, expect, it } from 'vitest';
import { readCompanion } from '../../src/companion/companion.ts';
import { initCompanion, translate } from '../../src/translate.ts';
import { translatedCases, translationInput } from '../fixtures.ts';

const cases = translatedCases.filter(({ name }) => !name.startsWith('companion/'));

/** Accepts every suggestion in the kp2pcm.yaml from `kp2pcm init`, by removing the leading "# " from each line. */
const takenUp = (text: string) => text.replace(/^# /gm, '');

describe('kp2pcm init', () => {
  it.each(cases)('gives for $name a file that is one, with and without its proposals', (fixture) => {
    const input = translationInput(fixture);
    const { text = '', diagnostics } = initCompanion(input);
    expect(diagnostics).toEqual([]);
    for (const each of [text, takenUp(text)])
      expect(readCompanion(each, 'kp2pcm.yaml').diagnostics).toEqual([]);
    const companion = readCompanion(takenUp(text), 'kp2pcm.yaml').value;
    const { plan, diagnostics: said } = translate({ ...input, options: { ...(companion && { companion }) } });
    const names = said.filter(({ code }) => code === 'KP439' || code === 'KP440');
    expect(names).toEqual([]);
    expect(plan?.cluster.fencing ?? 'devices').toBe('devices');
  });

  it.each([
    ['no proposal is', (text: string) => text],
    ['only those for the cluster are', (text: string) => text.replace(/^# cluster:\n(?:# .*\n)+/m, takenUp)],
  ])('changes nothing as long as %s taken up, but where the addresses come from', (_what, edited) => {
    for (const fixture of cases.slice(0, 12)) {
      const input = translationInput(fixture);
      const text = edited(initCompanion(input).text ?? '');
      const companion = readCompanion(text, 'kp2pcm.yaml').value;
      const before = translate(input).plan;
      const after = translate({
        ...input,
        options: { ...input.options, ...(companion && { companion }) },
      }).plan;
      const [now, former] = [after, before].map((plan) => plan?.commands.map(({ argv }) => argv));
      expect(now).toEqual(former);
    }
  });
});
