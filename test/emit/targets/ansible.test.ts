import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, it } from 'vitest';
import { removeParametersOfNewerAgents } from '../../../src/emit/commands/release-parameters.ts';
import { listOperationsWithDefaults } from '../../../src/emit/targets/cib.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { parseVariablesForShell } from './ansible-variables.ts';
import { normalisePlan } from './cib-content.ts';
import { roleVariablesSchema } from './ha-cluster-role.ts';
import { renderTarget, writablePlans } from './written-plans.ts';

const validate = new Ajv2020({ allErrors: true, strict: true }).compile(roleVariablesSchema);

describe('ha_cluster.yml', () => {
  it.each(writablePlans)(
    'uses only documented variables of the Ansible role, and matches the plan: %s',
    (_, completePlan) => {
      const text = renderTarget(completePlan, 'ha_cluster.yml');
      const plan = removeParametersOfNewerAgents(completePlan);
      const variables = parseVariablesForShell(text, 'pcs');
      expect(text.includes('NOT COMPLETE')).toBe(text.includes('LEFT OUT,'));
      validate(variables);
      expect(validate.errors ?? []).toEqual([]);
      expect(readClusterFromVariables(variables)).toEqual(buildExpectedRoleConfiguration(plan));
    },
  );
});

interface NameValuePair {
  readonly name: string;
  readonly value: string;
}
interface Variables {
  readonly ha_cluster_cluster_name: string;
  readonly ha_cluster_totem: { readonly options: readonly NameValuePair[] };
  readonly ha_cluster_cluster_properties: AttributeSets;
  readonly ha_cluster_resource_primitives?: readonly {
    readonly id: string;
    readonly agent: string;
    readonly instance_attrs?: AttributeSets;
    readonly meta_attrs?: AttributeSets;
    readonly operations?: readonly { readonly action: string; readonly attrs: readonly NameValuePair[] }[];
  }[];
  readonly ha_cluster_resource_groups?: readonly {
    readonly id: string;
    readonly resource_ids: readonly string[];
    readonly meta_attrs?: AttributeSets;
  }[];
  readonly ha_cluster_resource_clones?: readonly {
    readonly id: string;
    readonly resource_id: string;
    readonly meta_attrs?: AttributeSets;
  }[];
  readonly ha_cluster_constraints_location?: readonly {
    readonly id: string;
    readonly resource: { readonly id: string; readonly role?: string };
    readonly node?: string;
    readonly rule?: string;
    readonly options: readonly NameValuePair[];
  }[];
  readonly ha_cluster_constraints_colocation?: readonly {
    readonly id: string;
    readonly resource_follower: { readonly id: string };
    readonly resource_leader: { readonly id: string; readonly role?: string };
    readonly options: readonly NameValuePair[];
  }[];
  readonly ha_cluster_constraints_order?: readonly {
    readonly id: string;
    readonly resource_first: { readonly id: string; readonly action: string };
    readonly resource_then: { readonly id: string; readonly action: string };
    readonly options: readonly NameValuePair[];
  }[];
  readonly ha_cluster_stonith_levels?: readonly {
    readonly level: string;
    readonly target: string;
    readonly resource_ids: readonly string[];
  }[];
  readonly ha_cluster_alerts?: readonly {
    readonly id: string;
    readonly path: string;
    readonly instance_attrs?: AttributeSets;
    readonly recipients?: readonly { readonly id: string; readonly value: string }[];
  }[];
}
type AttributeSets = readonly { readonly attrs: readonly NameValuePair[] }[];

const removeUnsafePrefix = (text: string) => text.replace(/^UNSAFE /, '');
const convertPairsToRecord = (pairs: readonly NameValuePair[] = []) =>
  Object.fromEntries(pairs.map(({ name, value }) => [name, removeUnsafePrefix(value)]));
const readFirstAttributeSet = (sets: AttributeSets = []) => convertPairsToRecord(sets[0]?.attrs);

const getConstraintScore = ({ score, 'score-attribute': scoreAttribute }: Record<string, string>) =>
  scoreAttribute === undefined ? { score } : { scoreAttribute };

function readClusterFromVariables(parsedYaml: Record<string, never>) {
  const variables = parsedYaml as unknown as Variables;
  return {
    name: variables.ha_cluster_cluster_name,
    totem: convertPairsToRecord(variables.ha_cluster_totem.options),
    properties: readFirstAttributeSet(variables.ha_cluster_cluster_properties),
    primitives: (variables.ha_cluster_resource_primitives ?? []).map((primitive) => ({
      id: primitive.id,
      agent: primitive.agent,
      attributes: readFirstAttributeSet(primitive.instance_attrs),
      meta: readFirstAttributeSet(primitive.meta_attrs),
      operations: (primitive.operations ?? []).map((op) => ({
        name: op.action,
        options: convertPairsToRecord(op.attrs),
      })),
    })),
    groups: (variables.ha_cluster_resource_groups ?? []).map((group) => ({
      id: group.id,
      members: group.resource_ids,
      meta: readFirstAttributeSet(group.meta_attrs),
    })),
    clones: (variables.ha_cluster_resource_clones ?? []).map((clone) => ({
      id: clone.id,
      of: clone.resource_id,
      meta: readFirstAttributeSet(clone.meta_attrs),
    })),
    constraints: (variables.ha_cluster_constraints_location ?? []).map(({ resource, options, ...rest }) => ({
      ...rest,
      ...(rest.rule && { rule: rest.rule.trimStart() }),
      resource: resource.id,
      ...(resource.role && { role: resource.role }),
      ...getConstraintScore(convertPairsToRecord(options)),
    })),
    ...readRelationsFromVariables(variables),
  };
}

/** Sorts objects by their content, so that two lists can be compared regardless of their order. */
function sortByContent(list: readonly unknown[]): unknown[] {
  return [...list].sort((a, b) =>
    JSON.stringify(listSortedEntries(a)) < JSON.stringify(listSortedEntries(b)) ? -1 : 1,
  );
}

const listSortedEntries = (value: unknown) => Object.entries(value as object).sort();

function readRelationsFromVariables(variables: Variables) {
  return {
    colocations: sortByContent(
      (variables.ha_cluster_constraints_colocation ?? []).map((entry) => ({
        id: entry.id,
        resource: entry.resource_follower.id,
        with: entry.resource_leader.id,
        ...(entry.resource_leader.role && { withRole: entry.resource_leader.role }),
        score: convertPairsToRecord(entry.options)['score'],
      })),
    ),
    orders: sortByContent(
      (variables.ha_cluster_constraints_order ?? []).map((entry) => {
        const { kind, symmetrical = 'true' } = convertPairsToRecord(entry.options);
        const { id: first, action } = entry.resource_first;
        const { id: second, action: secondAction } = entry.resource_then;
        const order = { id: entry.id, first, second, action, strength: kind };
        const other = secondAction === action ? {} : { secondAction };
        return { ...order, ...other, symmetrical: symmetrical === 'true' };
      }),
    ),
    fencingLevels: sortByContent(
      (variables.ha_cluster_stonith_levels ?? []).map((entry) => ({
        node: entry.target,
        level: entry.level,
        devices: entry.resource_ids.join(','),
      })),
    ),
    alerts: (variables.ha_cluster_alerts ?? []).map(({ id, path, instance_attrs, recipients = [] }) => ({
      id,
      path,
      options: readFirstAttributeSet(instance_attrs),
      recipients: recipients.map((recipient) => ({
        id: recipient.id,
        value: removeUnsafePrefix(recipient.value),
      })),
    })),
  };
}

function buildExpectedRoleConfiguration(plan: Plan) {
  const { properties, colocations, orders, fencingLevels, alerts } = normalisePlan(plan);
  const listResourcesOfKind = <K extends Plan['resources'][number]['kind']>(kind: K) =>
    plan.resources.filter((r): r is Extract<Plan['resources'][number], { kind: K }> => r.kind === kind);
  return {
    name: plan.cluster.name,
    totem: { token: `${plan.cluster.tokenMs}`, token_coefficient: '0' },
    // Leave out transition-delay, because the ha_cluster role cannot set it. See ansible-properties.real.test.ts.
    properties: Object.fromEntries(
      Object.entries(properties).filter(([name]) => name !== 'transition-delay'),
    ),
    primitives: listResourcesOfKind('primitive').map((primitive) => {
      const { kind: _, origin: __, attributesOnNodes = [], ...rest } = primitive;
      const byNode = attributesOnNodes.flatMap(({ attributes }) => Object.keys(attributes));
      const shared = Object.entries(rest.attributes).filter(([name]) => !byNode.includes(name));
      return {
        ...rest,
        attributes: Object.fromEntries(shared),
        operations: listOperationsWithDefaults(primitive),
      };
    }),
    groups: listResourcesOfKind('group').map(({ id, members, meta }) => ({ id, members, meta })),
    clones: listResourcesOfKind('clone').map(({ id, of, meta }) => ({ id, of, meta })),
    constraints: plan.constraints.map((constraint) => {
      const { id, resource } = constraint;
      if (constraint.kind === 'avoids') return { id, resource, node: constraint.node, score: '-INFINITY' };
      if (constraint.kind === 'score-attribute') {
        const { attribute, node } = constraint;
        const nodeCondition = node === undefined ? [] : ['and', '#uname', 'eq', node];
        return {
          id,
          resource,
          rule: ['defined', attribute, ...nodeCondition].join(' '),
          scoreAttribute: attribute,
        };
      }
      const score = `${constraint.score}`;
      if (constraint.kind === 'prefers') return { id, resource, node: constraint.node, score };
      const { node } = constraint;
      const nodeCondition = node === undefined ? [] : ['and', '#uname', 'eq', node];
      if (constraint.kind === 'unreported') {
        const either = constraint.attributes.map((attribute) => `not_defined ${attribute}`).join(' or ');
        const condition = node !== undefined && constraint.attributes.length > 1 ? `( ${either} )` : either;
        return { id, resource, rule: [condition, ...nodeCondition].join(' '), score };
      }
      const { attribute, operation, value, role } = constraint;
      return {
        id,
        resource,
        ...(role && { role: role.toLowerCase() }),
        rule: [attribute, operation, value, ...nodeCondition].join(' '),
        score,
      };
    }),
    colocations: sortByContent(colocations),
    orders: sortByContent(orders),
    fencingLevels: sortByContent(fencingLevels),
    alerts,
  };
}
