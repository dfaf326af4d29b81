import { describe, expect, it } from 'vitest';
import { renderTemplate } from '../../../src/emit/render.ts';
import { collectValuesForScriptHeader } from '../../../src/emit/scripts/page.ts';
import { samplePlans } from '../sample-plans.ts';

const plan = Object.values(samplePlans)[0];
if (!plan) throw new Error('there is no sample plan');
const templateData = {
  ...collectValuesForScriptHeader(plan, 'portable'),
  steps: ':\n',
  features: [],
  librarySum: 'a',
  partsSum: 'b',
  startOfFixedCode: '#\n',
};
const createRenderCallWith = (change: Partial<Record<keyof typeof templateData, unknown>>) => () =>
  renderTemplate('migrate.sh', { ...templateData, ...change });

describe('rendering the template of migrate.sh', () => {
  it('throws if the text of a comment contains a line break', () => {
    expect(createRenderCallWith({ origin: ['a.conf\nrm -rf /'] })).toThrow(/comment/);
    expect(createRenderCallWith({ scores: ['a\rb'] })).toThrow(/comment/);
  });

  it('throws if a shell argument is missing or is not a string', () => {
    expect(createRenderCallWith({ clusterName: undefined })).toThrow(/word/);
    expect(createRenderCallWith({ clusterName: 7 })).toThrow(/word/);
  });

  it('throws if an embedded file contains the delimiter of its here-document, or has no final newline', () => {
    const createRenderCallWithFile = (content: string) =>
      createRenderCallWith({
        hasFiles: true,
        files: [{ path: '/a', mode: '0644', why: 'a', node: null, content }],
      });
    expect(createRenderCallWithFile('a\n')).not.toThrow();
    expect(createRenderCallWithFile('a\nKP2PCM_END_OF_FILE\nrm -rf /\n')).toThrow(/line/);
    expect(createRenderCallWithFile('a')).toThrow(/end/);
  });
});
