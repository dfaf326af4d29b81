import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { root } from '../project-files.ts';
import { featuresByGuidePage, findTierOfFeature, tierNames } from './tier-sentences.ts';

it('each page of the guide has a list of its features, from which its tiers are written', () => {
  expect(Object.keys(featuresByGuidePage).sort()).toEqual(readdirSync(new URL('docs/guide', root)).sort());
});

it('the known faults begin with the stable features, and each other heading has the tier of its feature', () => {
  const page = readFileSync(new URL('docs/guide/troubleshooting.md', root), 'utf8');
  const section = page.split(/^## /m).find((part) => part.startsWith('Known faults\n')) ?? '';
  const [first, ...others] = section.match(/(?<=^### ).+/gm) ?? [];
  const features = others.map((heading) => heading.replace(/^\w+: /, ''));
  const expected = tierNames
    .filter((tier) => tier !== 'Stable')
    .flatMap((tier) =>
      features.filter((feature) => findTierOfFeature(feature) === tier).map((name) => `${tier}: ${name}`),
    );
  expect(first).toBe('Stable features');
  expect(others).toEqual(expected);
});
