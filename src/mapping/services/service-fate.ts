import type { BoundDirective } from '../../keepalived/words/bound-directive.ts';
import type { RuleFate } from '../contribution.ts';
import { fatesOfDefinition } from '../tracking/definition-fates.ts';

interface ServiceWords {
  /** Of the resource. */
  readonly id: string;
  readonly unit: string;
  /** What replaces the weight. */
  readonly weight: string;
  readonly where?: string;
  /** The effect of its failures. */
  readonly failing?: string;
  /** How to leave the service to systemd. */
  readonly left: string;
  /** How to allow more failures. */
  readonly patient: string;
}

/** The fates of checks whose service the cluster runs instead, by default on every node. */
export function serviceFates(
  definitions: readonly BoundDirective[],
  { id, unit, weight, where = 'on every node', failing, left, patient }: ServiceWords,
): RuleFate[] {
  const counts = `One failed monitor of ${id} is enough, and Pacemaker tries again on the node after 60 s.`;
  return definitions.flatMap((definition) =>
    fatesOfDefinition(definition, {
      fate: 'approximate',
      reason: `The cluster runs ${unit} itself, as ${id} ${where}: it starts, restarts and stops it; the check only asked whether it runs.`,
      wayOut: left,
      lines: {
        script: `${id} is the service that it checked.`,
        process: `${id} is the service that it checked.`,
        interval: `The monitor interval of ${id}.`,
        weight,
        user: { fate: 'not-needed', reason: 'The unit of systemd defines the user of the service.' },
        init_fail: { fate: 'not-needed', reason: 'The cluster starts the service and knows its state.' },
      },
      rest: { fate: 'approximate', reason: failing ?? counts, wayOut: patient },
    }),
  );
}
