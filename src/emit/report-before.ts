import { contentsOf } from '../plan/contents.ts';
import type { Plan } from '../plan/plan.ts';
import { usualNode } from '../verify/placement-model.ts';
import { listOf } from './report-instances.ts';
import { requiredBy } from './script-needs.ts';

const sourceWords = { file: 'file', environment: 'variable' } as const;

/** What the nodes must have before the migration. */
export function reportBefore(plan: Plan) {
  const { nodes, secrets } = plan;
  return {
    packages: packagesInWords(plan),
    reach: reachInWords(nodes),
    runsOn: nodeToRunOn(plan),
    /** Where the secrets come from, each once; empty without secrets. */
    secretSources: [...new Set(secrets.map(({ kind, source }) => `the ${sourceWords[kind]} ${source}`))].join(
      ', ',
    ),
  };
}

/** Debian's names, and those that differ on RHEL and its relatives: what templates/scripts/needs.sh installs. */
function packagesInWords(plan: Plan): string {
  const needed = requiredBy(contentsOf(plan).primitives.map(({ agent }) => agent));
  const further = (system: string) => needed.find(([call]) => call === system)?.slice(1) ?? [];
  const debian = [...['pacemaker', 'corosync', 'pcs', 'resource-agents'], ...further('debian_has')];
  const others = further('fedora_has').filter((name) => !debian.includes(name));
  const onRhel = others.length > 0 ? `; RHEL: ${others.join(', ')}` : '';
  return `${debian.join(', ')} (Ubuntu 24.04: resource-agents-base and -extra${onRhel})`;
}

/** How Corosync reaches the nodes: by the addresses that are known, or by their names. */
function reachInWords(nodes: Plan['nodes']): string {
  const known = nodes.filter(({ addresses }) => addresses.length > 0);
  const named = nodes.filter(({ addresses }) => addresses.length === 0).map(({ name }) => name);
  const own = known.map(({ name, addresses }) => `${addresses.join(' and ')} (${name})`);
  return [
    ...(own.length > 0 ? [`Corosync uses ${own.join(', ')}.`] : []),
    ...(named.length > 0
      ? [`Corosync uses the addresses that the nodes find for ${listOf(named)}, which may not be 127.0.1.1.`]
      : []),
    'kp2pcm.yaml can name others.',
  ].join(' ');
}

/** The node with most of the addresses: what happens to them there needs no ssh. */
function nodeToRunOn(plan: Plan): string {
  const { nodes, instances } = plan;
  const held = (name: string) =>
    instances.reduce(
      (sum, instance) => sum + (usualNode(plan, instance) === name ? instance.addresses.length : 0),
      0,
    );
  const [first] = [...nodes].sort((one, other) => held(other.name) - held(one.name));
  return first?.name ?? '';
}
