import { expect } from 'vitest';
import { parseIpAddress, toIpAddressKey } from '../../src/keepalived/words/ip-address.ts';
import type { Constraint, LocationRule, LocationScore, Plan } from '../../src/plan/plan.ts';

/** Checks the invariants that every plan must satisfy, whatever configuration it was translated from. */
export function expectSoundPlan(plan: Plan): void {
  expectUniqueValidIds(plan);
  expectValidReferences(plan);
  expectValidLocationScores(plan);
  expectValidStickiness(plan);
  expectUnambiguousVips(plan);
  expectValidLiveMigration(plan);
}

/**
 * Checks the resources that have `allow-migrate=true`. They must come first in their resource group, because Pacemaker
 * live-migrates a member only if all earlier members migrate too. They must also use a kp2pcm agent that implements the
 * migration actions, because the distribution's agents do not.
 */
function expectValidLiveMigration({ resources, files }: Plan): void {
  const primitives = new Map(
    resources.flatMap((resource) => (resource.kind === 'primitive' ? [[resource.id, resource]] : [])),
  );
  const inGroups = resources.flatMap((resource) => (resource.kind === 'group' ? [resource.members] : []));
  const isMigrating = (id: string) => primitives.get(id)?.meta['allow-migrate'] === 'true';
  for (const members of inGroups) {
    const firstNonMigratingIndex = members.findIndex((id) => !isMigrating(id));
    if (firstNonMigratingIndex >= 0)
      expect(members.slice(firstNonMigratingIndex).filter(isMigrating)).toEqual([]);
  }
  for (const { id, agent } of primitives.values()) {
    if (!isMigrating(id)) continue;
    expect(inGroups.flat()).toContain(id);
    const file = files.find(({ path }) => path.endsWith(`/${agent.split(':').slice(1).join('/')}`));
    expect(file?.content, agent).toMatch(/^more_actions="?\$migration/m);
  }
}

/**
 * Checks that no VIP appears twice on the same interface of a node. If the same VIP is on several interfaces, each copy
 * must be marked `byInterface`, so that the scripts and the agent can tell the copies apart.
 */
function expectUnambiguousVips({ instances, nodes, resources }: Plan): void {
  const vips = instances.flatMap(({ addresses }) => addresses);
  const normalizeAddress = (text: string) => {
    const address = parseIpAddress(text);
    return address ? toIpAddressKey(address) : text;
  };
  for (const { name } of nodes) {
    const places = vips.flatMap(({ address, interfaces }) =>
      interfaces[name] === undefined ? [] : [`${normalizeAddress(address)} ${interfaces[name]}`],
    );
    expect(new Set(places).size, places.join(', ')).toBe(places.length);
  }
  const seen = new Map<string, (typeof vips)[number]>();
  for (const heldAddress of vips) {
    const other = seen.get(normalizeAddress(heldAddress.address));
    seen.set(normalizeAddress(heldAddress.address), heldAddress);
    for (const { address, resource, byInterface } of other ? [heldAddress, other] : []) {
      expect(byInterface, address).toBe(true);
      expect(resources.find(({ id }) => id === resource)).toMatchObject({
        agent: expect.stringMatching(/^ocf:(?:heartbeat:IPaddr2|kp2pcm:(?:retry-IPaddr2|vip|address))$/),
      });
    }
  }
}

/** Checks that all IDs in the plan are valid XML names, and that they are unique even if case is ignored. */
function expectUniqueValidIds(plan: Plan): void {
  const { resources, constraints, colocations, orders, fencingLevels, alerts } = plan;
  const recipients = alerts.flatMap((alert) => alert.recipients);
  const elements = [resources, constraints, colocations, orders, fencingLevels, alerts, recipients].flat();
  const ids = elements.map(({ id }) => id);
  const rules = constraints.flatMap((constraint) =>
    constraint.kind === 'prefers' || constraint.kind === 'avoids' ? [] : [`${constraint.id}-rule`],
  );
  const all = [...ids, ...rules];
  expect(new Set(all.map((id) => id.toLowerCase())).size, `ids: ${all.join(' ')}`).toBe(all.length);
  for (const id of all) expect(id).toMatch(/^[A-Za-z_][A-Za-z0-9_.-]*$/);
}

function expectValidReferences(plan: Plan): void {
  const { resources, constraints, colocations, orders, instances, nodes } = plan;
  const kindById = new Map(resources.map((resource) => [resource.id, resource.kind]));
  const nodeNames = nodes.map(({ name }) => name);
  expect(new Set(nodeNames).size).toBe(nodeNames.length);
  const members = resources.flatMap((resource) => {
    if (resource.kind === 'group') return resource.members;
    return resource.kind === 'clone' ? [resource.of] : [];
  });
  // Check that each primitive belongs to exactly one group or clone, except fence devices and the resources that wait
  // for notify scripts. Also check that no group is empty, because pcs would reject an empty group.
  const releases = expectOneGroupForEachRelease(plan);
  const primitives = resources.flatMap((resource) =>
    resource.kind === 'primitive' && !resource.agent.startsWith('stonith:') && !releases.includes(resource.id)
      ? [resource.id]
      : [],
  );
  expect([...members].sort()).toEqual([...primitives].sort());
  for (const resource of resources) if (resource.kind === 'group') expect(resource.members).not.toEqual([]);
  // Check that constraints refer only to groups and clones, with one exception for live migration. An order constraint
  // may name the first member of a group. pcs refuses an order between two members of one group.
  const firstMembers = resources.flatMap((resource) =>
    resource.kind === 'group' ? resource.members.slice(0, 1) : [],
  );
  const referencedIds = [
    ...colocations.flatMap(({ resource, with: other }) =>
      releases.includes(resource) ? [] : [resource, other],
    ),
    ...orders.flatMap(({ first, second }) => {
      if (releases.includes(first) || releases.includes(second)) return [];
      return firstMembers.includes(second) ? [first] : [first, second];
    }),
  ];
  for (const id of referencedIds) expect(kindById.get(id), id).toMatch(/^(?:group|clone)$/);
  // The rule for a failed start bans only its VIP.
  for (const { resource, origin } of constraints)
    expect(kindById.get(resource)).toMatch(
      origin.rule === 'failed-vip' ? /^primitive$/ : /^(?:group|clone)$/,
    );
  for (const node of constraints.flatMap((constraint) => constraint.node ?? []))
    expect(nodeNames).toContain(node);
  const groups = resources.filter(({ kind }) => kind === 'group').map(({ id }) => id);
  expect(instances.map(({ group }) => group)).toEqual(groups);
  for (const instance of instances) {
    const group = resources.find(({ id }) => id === instance.group);
    const groupMembers = group?.kind === 'group' ? group.members : [];
    const addresses = new Set(instance.addresses.map(({ resource }) => resource));
    expect(groupMembers.filter((id) => addresses.has(id))).toEqual([...addresses]);
  }
}

/**
 * Checks that each resource that waits for notify scripts runs with one group, stops after it, and starts before the
 * first member that triggers a script. Returns the IDs of these resources.
 */
function expectOneGroupForEachRelease({ resources, colocations, orders }: Plan): string[] {
  const listIdsWith = (parameter: string) =>
    resources.flatMap((one) =>
      one.kind === 'primitive' && one.agent === 'ocf:kp2pcm:notify' && parameter in one.attributes
        ? one.id
        : [],
    );
  const [releases, triggers] = [listIdsWith('release'), listIdsWith('tell')];
  const actual = releases.map((id) => [
    ...colocations.flatMap((colocation) => (colocation.resource === id ? colocation.with : [])),
    ...orders.flatMap(({ first, second }) => (second === id ? first : first === id ? second : [])),
  ]);
  const expected = resources.flatMap((group) => {
    const trigger = group.kind === 'group' && group.members.find((id) => triggers.includes(id));
    return trigger ? [[group.id, group.id, trigger]] : [];
  });
  expect(actual).toEqual(expected);
  return releases;
}

/**
 * Leaves out the rule for a member that cannot start. It is meant to outweigh the stickiness, and its agent calculates
 * a score that keeps the total from becoming negative. test/agents/retry-in-place.real.test.ts checks that score.
 */
const filterConstraintsByResource = (constraints: readonly Constraint[], resource: string) =>
  constraints.filter(
    (constraint) => constraint.resource === resource && constraint.origin.rule !== 'incomplete-group',
  );

/**
 * Checks that each resource group has exactly one priority-based location constraint per node: a preference or a ban.
 * Also checks that the weights of failed checks cannot push the score of a preferred node below zero.
 */
function expectValidLocationScores(plan: Plan): void {
  const { instances, constraints, nodes } = plan;
  for (const { group } of instances) {
    const groupConstraints = filterConstraintsByResource(constraints, group);
    for (const { name } of nodes) {
      const preferencesAndBans = groupConstraints.filter(
        ({ kind, node }) => (kind === 'prefers' || kind === 'avoids') && node === name,
      );
      // Do not count bans that come from track_bfd. If a BFD session can never come up, the node gets such a ban in
      // addition to its preference.
      const byPriority = preferencesAndBans.filter(({ origin }) => origin.rule !== 'track-bfd');
      expect(byPriority, `${group} on ${name}`).toHaveLength(1);
      expect(preferencesAndBans.length - byPriority.length).toBeLessThanOrEqual(1);
      const [decision] = byPriority;
      if (decision?.kind !== 'prefers') continue;
      const rules = groupConstraints.filter(
        (constraint): constraint is LocationRule | LocationScore =>
          (constraint.kind === 'rule' || constraint.kind === 'score-attribute') &&
          (constraint.node ?? name) === name,
      );
      const unreportedScores = groupConstraints.flatMap((constraint) =>
        constraint.kind === 'unreported' && (constraint.node ?? name) === name ? [constraint.score] : [],
      );
      expect(
        decision.score + sumWorstCaseScores(rules, plan) + (unreportedScores[0] ?? 0),
        `${group} on ${name} when all goes wrong`,
      ).toBeGreaterThanOrEqual(0);
      expect(decision.score).toBeLessThan(1_000_000);
    }
  }
}

/**
 * Returns the largest amount by which the value in a track_file can raise or lower a node's score. That is 253, because
 * -254 means FAULT. With weight 0 the file can only cause FAULT, so the result is 0.
 */
function getMaxTrackFileEffect({ attribute }: LocationScore, { resources }: Plan): number {
  const isHard = resources.some(
    (resource) =>
      resource.kind === 'primitive' &&
      resource.attributes['name'] === attribute &&
      resource.attributes['weight'] === '0',
  );
  return isHard ? 0 : 253;
}

/**
 * Returns the lowest total that these location rules can add to a node's score, ignoring -INFINITY. A node attribute
 * has one value at a time, so only the lowest rule of each attribute counts.
 */
function sumWorstCaseScores(rules: readonly (LocationRule | LocationScore)[], plan: Plan): number {
  const lowest = new Map<string, number>();
  for (const rule of rules) {
    const { attribute } = rule;
    const score = rule.kind === 'rule' ? rule.score : -getMaxTrackFileEffect(rule, plan);
    if (typeof score === 'number') lowest.set(attribute, Math.min(lowest.get(attribute) ?? 0, score));
  }
  return [...lowest.values()].reduce((sum, score) => sum + score, 0);
}

/**
 * Checks the resource-stickiness of each group. With preemption it must be 0. Without preemption, its sum over the
 * members must exceed any score difference between nodes, but stay below Pacemaker's INFINITY.
 */
function expectValidStickiness(plan: Plan): void {
  const { resources, constraints, instances } = plan;
  for (const resource of resources) {
    if (resource.kind !== 'group') continue;
    const stickiness = Number(resource.meta['resource-stickiness']);
    const instance = instances.find(({ group }) => group === resource.id);
    expect(stickiness > 0).toBe(instance?.preempts === false);
    if (stickiness === 0) continue;
    const groupConstraints = filterConstraintsByResource(constraints, resource.id);
    const preferences = groupConstraints.flatMap((constraint) =>
      constraint.kind === 'prefers' ? [constraint.score] : [],
    );
    const weights = groupConstraints.flatMap((constraint) => {
      // The penalty that moves a primary is meant to outweigh the stickiness.
      if (constraint.id.endsWith('-moves-primary')) return [];
      if (constraint.kind === 'score-attribute') return [getMaxTrackFileEffect(constraint, plan)];
      if (constraint.kind === 'unreported') return [Math.abs(constraint.score)];
      return constraint.kind === 'rule' && constraint.score !== '-INFINITY'
        ? [Math.abs(constraint.score)]
        : [];
    });
    const maxScoreDifference =
      Math.max(...preferences) - Math.min(...preferences) + weights.reduce((a, b) => a + b, 0);
    expect(stickiness * resource.members.length).toBeGreaterThan(maxScoreDifference);
    expect(stickiness * resource.members.length + Math.max(...preferences)).toBeLessThan(1_000_000);
  }
}
