import { describe, expect, it } from 'vitest';
import {
  type Contender,
  type ElectionGroup,
  listEffectiveTrackedObjects,
} from '../../src/keepalived/election.ts';
import type { Translation } from '../../src/translation.ts';
import { type ReadCandidate, type ReadCheck, stories } from './placement-stories.ts';
import { fixtureSubjects, translationOf } from './subjects.ts';

function translationNamed(fixture: string): Translation {
  const subject = fixtureSubjects.find(({ name }) => name === fixture);
  if (!subject) throw new Error(`no fixture ${fixture}`);
  return translationOf(subject);
}

const inOrder = (checks: readonly ReadCheck[]) =>
  checks.map(({ kind, name, weight, reverse }) => `${kind} ${name} ${weight} ${reverse}`).sort();

/**
 * Converts one node of an election to the format of the expected values in placement-stories.ts. For a sync group, the
 * priority and the preemption setting come from its first instance.
 */
function candidateOf(contender: Contender): ReadCandidate & { names: string[] } {
  const { node, members } = contender;
  const [first] = members;
  if (!first) throw new Error(`nothing on ${node}`);
  const checks = members.flatMap((member) => listEffectiveTrackedObjects(contender, member)) as ReadCheck[];
  const { priority, preempts } = first;
  return { node, priority, preempts, checks, names: [...new Set(inOrder(checks))] };
}

const candidatesOf = ({ contenders }: ElectionGroup) =>
  contenders
    .map(candidateOf)
    .map(({ node, priority, preempts, names }) => ({ node, priority, preempts, names }));

describe('the elections of a fixture are what a person reads in its files', () => {
  it.each(Object.entries(stories))('%s', (fixture, groups) => {
    const { elections = [] } = translationNamed(fixture);
    for (const [name, candidates] of Object.entries(groups)) {
      const election = elections.find((group) => group.name === name);
      if (!election) throw new Error(`no election ${name}`);
      const read = candidates.map(({ node, priority, preempts, checks }) => {
        return { node, priority, preempts, names: [...new Set(inOrder(checks))] };
      });
      expect(candidatesOf(election)).toEqual(read);
    }
  });
});
