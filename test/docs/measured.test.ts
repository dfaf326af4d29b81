import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { renderMeasuredPage } from '../nodes/prove/measured-page.ts';
import { readResults } from '../nodes/prove/results.ts';

const page = new URL('../../docs/reference/measured.md', import.meta.url);

it('docs/reference/measured.md matches the recorded results of npm run tool -- cluster:prove', async () => {
  const filled = renderMeasuredPage(readFileSync(page, 'utf8'), readResults());
  await expect(filled).toMatchFileSnapshot('../../docs/reference/measured.md');
});
