import { findSimilarName } from '../../../grammar/directives/index.ts';
import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { Companion } from '../../companion/companion.ts';
import { companionFindings } from '../../companion/findings.ts';
import type { NeededBy } from '../../companion/services.ts';
import type { Located } from '../../companion/shape.ts';
import { getCheckNameInResourceId } from '../../plan/element-ids.ts';
import type { PlanBody, Resource } from '../../plan/plan.ts';
import { askIfMeant } from '../../text/phrases.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import { findResourceGroupsNeedingService } from '../model/named-groups.ts';
import { listTrackedNames } from '../model/tracking.ts';

/** Reports the names in kp2pcm.yaml that refer to nothing, and the names that are used twice. */
export function validateNamesInCompanion(
  companion: Companion,
  groups: readonly MovingGroup[],
  plan: PlanBody,
): Diagnostic[] {
  const { services } = companion;
  const { devices, levels } =
    companion.fencing?.kind === 'devices' ? companion.fencing : { devices: [], levels: [] };
  const names = groups.flatMap(({ source }) => [source.name, ...source.instances.map(({ name }) => name)]);
  const clones = services.filter(({ place }) => place.kind === 'clone').map(({ name }) => name.value);
  const nodes = plan.nodes.map(({ name }) => name);
  const validateScriptName = createNameValidator('tracked vrrp_script', listTrackedNames(groups, 'script'));
  const validateCheckName = createNameValidator(
    'tracked check',
    listTrackedNames(groups, 'script', 'file', 'process'),
  );
  const namesInIds = new Set(
    plan.resources.flatMap((resource) =>
      resource.kind === 'primitive' && /^ocf:kp2pcm:track-(?:script|file|process)$/.test(resource.agent)
        ? getCheckNameInResourceId(resource.id)
        : [],
    ),
  );
  const deviceNames = devices.map(({ name }) => name.value);
  return [
    ...[
      ...companion.nodes.map(({ name }) => name),
      ...devices.flatMap((device) => device.nodes.map(({ node }) => node)),
      ...levels.map(({ node }) => node),
    ].flatMap(createNameValidator('node', nodes)),
    ...(companion.instances ?? []).map(({ name }) => name).flatMap(createNameValidator('instance', names)),
    ...(companion.checks ?? []).flatMap(({ name, service }) =>
      service !== undefined
        ? validateScriptName(name)
        : namesInIds.has(name.value)
          ? []
          : validateCheckName(name),
    ),
    ...levels
      .flatMap((entry) => entry.levels.flat())
      .flatMap(createNameValidator('fencing device', deviceNames)),
    ...services.flatMap(({ place }) => {
      if (place.kind === 'follows') return createNameValidator('instance', names)(place.instance);
      return [
        ...place.neededBy.map(({ instance }) => instance).flatMap(createNameValidator('instance', names)),
        ...place.after.flatMap(createNameValidator('instance or clone', [...names, ...clones])),
        ...reportConflictingColocationScores(place.neededBy, groups),
      ];
    }),
    ...reportResourceIdCollisions(
      [...devices, ...services, ...(companion.replicated ?? [])],
      groups,
      plan.resources,
    ),
  ];
}

function createNameValidator(kindOfName: string, validNames: readonly string[]) {
  return ({ value, at }: Located<string>) => {
    if (validNames.includes(value)) return [];
    const near = findSimilarName(value, validNames);
    const list = validNames.length === 0 ? undefined : `known names: ${[...new Set(validNames)].join(', ')}`;
    return report(companionFindings.unknownName, {
      summary: `there is no ${kindOfName} '${value}'`,
      at,
      help: near === undefined ? list : askIfMeant(near),
      suggestion: { at, text: near },
    });
  };
}

function reportConflictingColocationScores(
  neededBy: readonly NeededBy[],
  groups: readonly MovingGroup[],
): Diagnostic[] {
  return findResourceGroupsNeedingService(neededBy, groups).flatMap(({ needed }) =>
    needed.flatMap(({ instance, score }, place) => {
      const other = needed.slice(0, place).find((earlier) => earlier.score !== score);
      if (!other) return [];
      return report(companionFindings.neededTwice, {
        summary:
          `${instance.value} needs this service with score ${score}, but ${other.instance.value}, ` +
          `which moves with it, needs it with score ${other.score}`,
        at: instance.at,
        notes: [{ text: `${other.instance.value} is here`, at: other.instance.at }],
        help: 'list only one of the two instances',
      });
    }),
  );
}

/**
 * Reports each service or fencing device in kp2pcm.yaml whose name is already a resource ID, ignoring case. IDs that
 * are derived from the name, such as `web-clone` for `web`, are checked too.
 */
function reportResourceIdCollisions(
  named: readonly { readonly name: Located<string> }[],
  groups: readonly MovingGroup[],
  resources: readonly Resource[],
): Diagnostic[] {
  const taken = new Map<string, string>();
  for (const { id, addresses } of groups) {
    taken.set(id.toLowerCase(), 'an instance');
    for (const address of addresses) taken.set(address.id.toLowerCase(), 'a VIP');
  }
  const ids = groupByKey(resources, ({ id }) => id.toLowerCase());
  const duplicateIds = [...ids].flatMap(([id, same]) => (same.length > 1 ? [id] : []));
  return named.flatMap(({ name: { value, at } }) => {
    const name = value.toLowerCase();
    const collidingId = duplicateIds.find((id) => id === name || id.startsWith(`${name}-`));
    const existingUser =
      taken.get(name) ?? (collidingId === undefined ? undefined : `another resource, ${collidingId}`);
    taken.set(name, 'another entry in this file');
    if (existingUser === undefined) return [];
    const summary = `the name '${value}' is already used by ${existingUser}`;
    return [report(companionFindings.nameTaken, { summary, at, help: 'choose another name' })];
  });
}
