import { describe, expect, it } from 'vitest';
import { readCompanion } from '../../src/companion/companion.ts';
import { initCompanion, translate } from '../../src/pipeline/run-stages.ts';
import { buildTranslateInputForFixture, translatedCases } from '../fixtures.ts';

const cases = translatedCases.filter(({ name }) => !name.startsWith('companion/'));

/** Accepts every suggestion in the kp2pcm.yaml from `kp2pcm init`, by removing the leading "# " from each line. */
const uncommentSuggestions = (text: string) => text.replace(/^# /gm, '');

describe('kp2pcm init', () => {
  it.each(cases)(
    'writes a valid kp2pcm.yaml for $name, with its proposals commented out or enabled',
    (fixture) => {
      const input = buildTranslateInputForFixture(fixture);
      const { text = '', diagnostics } = initCompanion(input);
      expect(diagnostics).toEqual([]);
      for (const each of [text, uncommentSuggestions(text)])
        expect(readCompanion(each, 'kp2pcm.yaml').diagnostics).toEqual([]);
      const companion = readCompanion(uncommentSuggestions(text), 'kp2pcm.yaml').value;
      const { plan, diagnostics: translationDiagnostics } = translate({
        ...input,
        options: { ...(companion && { companion }) },
      });
      const names = translationDiagnostics.filter(({ code }) => code === 'KP439' || code === 'KP440');
      expect(names).toEqual([]);
      expect(plan?.cluster.fencing ?? 'devices').toBe('devices');
    },
  );

  it.each([
    ['no proposal is', (text: string) => text],
    [
      'only the cluster section is',
      (text: string) => text.replace(/^# cluster:\n(?:# .*\n)+/m, uncommentSuggestions),
    ],
  ])('writes a file that does not change the pcs commands if %s enabled', (_what, edited) => {
    for (const fixture of cases.slice(0, 12)) {
      const input = buildTranslateInputForFixture(fixture);
      const text = edited(initCompanion(input).text ?? '');
      const companion = readCompanion(text, 'kp2pcm.yaml').value;
      const before = translate(input).plan;
      const after = translate({
        ...input,
        options: { ...input.options, ...(companion && { companion }) },
      }).plan;
      const [commandsAfter, commandsBefore] = [after, before].map((plan) =>
        plan?.commands.map(({ argv }) => argv),
      );
      expect(commandsAfter).toEqual(commandsBefore);
    }
  });
});
