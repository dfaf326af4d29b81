import type { Span } from '../../../grammar/source/span.ts';
import type { NeededBy, Service } from '../../companion/service-shape.ts';
import type { Origin } from '../../plan/plan.ts';
import type { MovingGroup } from '../addresses/moving-group.ts';
import { groupNamed, neededByGroup } from './companion-names.ts';
import { unitsOfService } from './unit-names.ts';

/** A service that the cluster runs: one of kp2pcm.yaml, or one that --manage-services has found. */
export interface PlacedService extends Service {
  /** By which checks and notify scripts name it. */
  readonly units: readonly string[];
  /** The group that it follows. Undefined for a clone, and if the instance does not exist. */
  readonly home?: MovingGroup | undefined;
  /** The groups that need a clone. */
  readonly needing: readonly (NeededBy & { readonly group: MovingGroup })[];
  /** Of --manage-services. Stored plans, the scripts and verify know such a service by the rule of its origin. */
  readonly found?: { readonly unit: string; readonly nodes: readonly string[]; readonly origin: Origin };
}

/** A service of kp2pcm.yaml with its groups. Members of a sync group with the same score share one colocation. */
export function placeService(service: Service, groups: readonly MovingGroup[]): PlacedService {
  const { place } = service;
  const needing = neededByGroup(place.kind === 'clone' ? place.neededBy : [], groups);
  return {
    ...service,
    units: unitsOfService(service),
    home: place.kind === 'follows' ? groupNamed(groups, place.instance.value) : undefined,
    needing: needing.map(({ group, needed: [first] }) => ({ ...first, group })),
  };
}

/** What kp2pcm.yaml would say of a unit, besides its place and its operations. */
export function foundUnit(id: string, at: Span, found: NonNullable<PlacedService['found']>) {
  const what = { kind: 'agent', agent: { value: `systemd:${found.unit}`, at } } as const;
  return { name: { value: id, at }, what, parameters: [], meta: [], units: [found.unit], found };
}

/**
 * Where a service runs, seen from a group; the group with which it moves (for a clone the same group); and the score with
 * which the group needs a clone. Undefined if the instance does not exist.
 */
export function placeOf({ place, home, needing }: PlacedService, group: MovingGroup) {
  if (place.kind === 'clone') {
    const score = needing.find((needed) => needed.group === group)?.score;
    return { runs: 'on every node', home: group, score } as const;
  }
  const runs = home === group ? 'in the group' : 'in another group';
  return home && ({ runs, home, score: undefined } as const);
}

/** Its name in a sentence. */
export function serviceInWords({ name, found }: PlacedService): string {
  return found ? name.value : `${name.value} of kp2pcm.yaml`;
}
