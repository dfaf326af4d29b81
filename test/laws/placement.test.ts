import { describe, expect, it } from 'vitest';
import {
  type Contender,
  type ElectionGroup,
  listChecksWithEffectiveWeights,
} from '../../src/keepalived/election.ts';
import type { Translation } from '../../src/pipeline/input-and-result.ts';
import { type ExpectedCandidate, type ExpectedCheck, expectedElections } from './placement-stories.ts';
import { fixtureSubjects, getCachedTranslation } from './subjects.ts';

function translateFixtureByName(fixture: string): Translation {
  const subject = fixtureSubjects.find(({ name }) => name === fixture);
  if (!subject) throw new Error(`no fixture ${fixture}`);
  return getCachedTranslation(subject);
}

const formatSortedChecks = (checks: readonly ExpectedCheck[]) =>
  checks.map(({ kind, name, weight, reverse }) => `${kind} ${name} ${weight} ${reverse}`).sort();

/**
 * Converts one node of an election to the format of the expected values in placement-stories.ts. For a sync group, the
 * priority and the preemption setting come from its first instance.
 */
function toComparableCandidate(contender: Contender): ExpectedCandidate & { names: string[] } {
  const { node, members } = contender;
  const [first] = members;
  if (!first) throw new Error(`nothing on ${node}`);
  const checks = members.flatMap((member) =>
    listChecksWithEffectiveWeights(contender, member),
  ) as ExpectedCheck[];
  const { priority, preempts } = first;
  return { node, priority, preempts, checks, names: [...new Set(formatSortedChecks(checks))] };
}

const listElectionCandidates = ({ contenders }: ElectionGroup) =>
  contenders
    .map(toComparableCandidate)
    .map(({ node, priority, preempts, names }) => ({ node, priority, preempts, names }));

describe('the priorities, preemption and checks that kp2pcm reads', () => {
  it.each(Object.entries(expectedElections))(
    'match the expected values for the fixture %s',
    (fixture, groups) => {
      const { elections = [] } = translateFixtureByName(fixture);
      for (const [name, candidates] of Object.entries(groups)) {
        const election = elections.find((group) => group.name === name);
        if (!election) throw new Error(`no election ${name}`);
        const expectedCandidates = candidates.map(({ node, priority, preempts, checks }) => {
          return { node, priority, preempts, names: [...new Set(formatSortedChecks(checks))] };
        });
        expect(listElectionCandidates(election)).toEqual(expectedCandidates);
      }
    },
  );
});
