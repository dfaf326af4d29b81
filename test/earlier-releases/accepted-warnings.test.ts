import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { groupByKey } from '../../src/collections/group-by-key.ts';
import { findAcceptedWarnings } from '../../src/companion/accepted.ts';
import { rewordings } from '../../src/companion/earlier-wordings/index.ts';
import { convertWarningToEarlierWording } from '../../src/companion/earlier-wordings/rewording.ts';
import { translate } from '../../src/index.ts';
import { buildTranslateInputForFixture, translatedCases } from '../fixtures.ts';

// Each line of released-warnings.txt has a fixture name, a warning code, and the warning's first line in a released
// version. Each release has a section with the wordings that no section above it has. Never regenerate that file,
// because the test needs the old wording.
const text = readFileSync(new URL('released-warnings.txt', import.meta.url), 'utf8');
const released = [...text.matchAll(/^(\S+) (KP\d+) (.*)$/gm)].map(
  ([, fixture = '', code = '', line = '']) => ({
    fixture,
    code,
    about: JSON.parse(line) as string,
  }),
);

/** The warnings that a fixture no longer gets, because the cluster does not have the problem. */
const corrected = [
  // A standby replaces the stop. The warning had three wordings.
  ...[1, 2, 3].map(() => ({ fixture: 'mistakes/scripts-on-keepalived', code: 'KP382' })),
  // No generated file has the password of a command. The warning had two wordings.
  ...[1, 2].map(() => ({ fixture: 'mistakes/scripts-on-keepalived', code: 'KP385' })),
  // Release 0.3.0 overestimated the time for each further VIP.
  { fixture: 'language/sequences', code: 'KP393' },
  { fixture: 'pairs/same-address', code: 'KP393' },
  // The unit of haproxy has the name of its process. The message is a warning only if kp2pcm.yaml accepts it.
  { fixture: 'pairs/managed-services', code: 'KP352' },
];

describe('an `accepted` entry that quotes the first line of a warning from an earlier release', () => {
  it.each([...groupByKey(released, ({ fixture }) => fixture)])(
    'still matches that warning in the fixture %s',
    (name, entries) => {
      const [fixture] = translatedCases.filter((candidate) => candidate.name === name);
      const diagnostics = fixture ? translate(buildTranslateInputForFixture(fixture)).diagnostics : [];
      const unmatched = entries.filter(({ code, about }) => {
        const at = { file: 'kp2pcm.yaml', line: 1, column: 1, endLine: 1, endColumn: 1 };
        const entry = { message: { value: code, at }, about, reason: 'reviewed' };
        return findAcceptedWarnings(diagnostics, [entry]).size === 0;
      });
      expect(unmatched.toSorted((one, other) => one.code.localeCompare(other.code))).toMatchObject(
        corrected.filter((warning) => warning.fixture === name),
      );
    },
  );
});

it('the tables of earlier wordings are frozen, because a new entry has only names', () => {
  expect(rewordings).toHaveLength(108);
});

describe('convertWarningToEarlierWording', () => {
  it.each([
    ['a is down, b is down', 'is down', 'is away', 'a is away, b is away'],
    [
      'lb1 stops VI_1 late',
      '{node} stops {group} late',
      '{group} ends late on {node}',
      'VI_1 ends late on lb1',
    ],
    ['VI_1: the VIP $& is down', 'the VIP {vip} is down', '{vip} is away', 'VI_1: $& is away'],
    ['the VIP x is up', 'the VIP {vip} is down', '{vip} is away', 'the VIP x is up'],
  ])('applies the earlier wording only to the matching parts of "%s"', (line, now, earlier, expected) => {
    expect(convertWarningToEarlierWording(line, { code: 'KP000', now, earlier })).toBe(expected);
  });
});
