import { findReleasesWithSameParsing } from '../../../grammar/source/release.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import { listEditWords } from '../../keepalived/scripts/line-edits.ts';
import { checkerUnit } from '../../mapping/checker-unit.ts';
import { getResourceLookupTables } from '../../plan/contents.ts';
import { mapGroupsToClonedServices } from '../../plan/downtime-by-event.ts';
import { getValueThatMeansCheckFailed } from '../../plan/failed-check-value.ts';
import type { Plan } from '../../plan/plan.ts';
import { isPartOfServiceReadiness } from '../../plan/ready-service.ts';
import { isPartOfLinkWait } from '../../plan/returning-link.ts';
import { listAcceptedControls } from '../../plan/warnings.ts';
import { unwrapAgent } from '../../plan/wrapped-agents.ts';
import { type CommandWord, createNodeNameFormatter, type NodeNameFormatter } from '../commands/words.ts';
import { listDrillWarnings } from '../report/scripts.ts';

/**
 * The programs that a resource agent needs, and the extra packages that provide them on Debian and on Fedora or RHEL.
 */
interface Requirement {
  readonly programs: readonly string[];
  readonly debian?: string;
  readonly fedora?: string;
}

const requirements: Readonly<Record<string, Requirement>> = {
  'ocf:kp2pcm:neighbours': {
    programs: ['arping', 'ping'],
    debian: 'iputils-arping iputils-ping',
    fedora: 'iputils',
  },
  'ocf:kp2pcm:no-accept': { programs: ['nft'], debian: 'nftables', fedora: 'nftables' },
  'ocf:heartbeat:IPaddr2': { programs: ['arping'], debian: 'iputils-arping', fedora: 'iputils' },
  // The ethmonitor agent needs the programs arping and bc. If one is missing, it fails with the error "not installed".
  'ocf:heartbeat:ethmonitor': {
    programs: ['arping', 'bc'],
    debian: 'iputils-arping bc',
    fedora: 'iputils bc',
  },
  'ocf:heartbeat:ldirectord': {
    programs: ['ldirectord', 'ipvsadm'],
    debian: 'ldirectord',
    fedora: 'ldirectord',
  },
  // Without ipvsadm, the cutover would send clients to a real server that has failed.
  [checkerUnit]: { programs: ['ipvsadm'], debian: 'ipvsadm', fedora: 'ipvsadm' },
  'ocf:heartbeat:nfsserver': { programs: ['exportfs'], debian: 'nfs-kernel-server', fedora: 'nfs-utils' },
  'ocf:heartbeat:nfsnotify': {
    programs: ['killall', 'pgrep', 'sm-notify'],
    debian: 'psmisc nfs-common',
    fedora: 'psmisc nfs-utils',
  },
  'ocf:heartbeat:pgsqlms': { programs: [], debian: 'resource-agents-paf', fedora: 'resource-agents-paf' },
  'ocf:linbit:drbd': { programs: ['drbdadm'], debian: 'drbd-utils', fedora: 'drbd-pacemaker' },
  'ocf:pacemaker:ping': { programs: ['ping'], debian: 'iputils-ping' },
  'stonith:fence_xvm': { programs: ['fence_xvm'], debian: 'fence-virt', fedora: 'fence-virt' },
};

/**
 * Matches the fence agents that need their own package, because some releases of fence-agents-all do not include them.
 */
const separatelyPackagedFenceAgents = /^stonith:fence_(aws|azure_arm|gce|virsh)$/;

function lookUpRequirementsOfAgent(agent: string): Requirement {
  const [, device] = /^stonith:(fence_.*)$/.exec(agent) ?? [];
  const [, packageSuffix = 'all'] = separatelyPackagedFenceAgents.exec(agent) ?? [];
  const fencing = { debian: 'fence-agents', fedora: `fence-agents-${packageSuffix.replaceAll('_', '-')}` };
  const requirement = requirements[agent] ?? (device ? { programs: [device], ...fencing } : { programs: [] });
  // Treat an OCF agent as a required program too, because its file must already be installed on each node. Skip
  // kp2pcm's own agents, because migrate.sh installs them.
  return /^ocf:(?!kp2pcm:)/.test(agent)
    ? { ...requirement, programs: [agent, ...requirement.programs] }
    : requirement;
}

const lookUpRequirements = (agents: readonly string[]): Requirement[] =>
  [...new Set(agents.map(unwrapAgent))].sort().map(lookUpRequirementsOfAgent);

/** Lists the agents of a plan, and the health checker if it is Keepalived. */
export const listAgentsAndChecker = (plan: Plan): string[] => [
  ...getResourceLookupTables(plan).primitives.map(({ agent }) => agent),
  ...(plan.balancers?.[0]?.keeper === 'keepalived' ? [checkerUnit] : []),
];

/** Lists the packages that resource agents need in addition to those of the cluster. */
export function listPackagesOfAgents(agents: readonly string[], system: 'debian' | 'fedora'): string[] {
  return [
    ...new Set(lookUpRequirements(agents).flatMap((requirement) => requirement[system]?.split(' ') ?? [])),
  ];
}

/**
 * Returns the shell commands that tell a generated script which programs and packages the given resource agents need,
 * such as `needs_programs arping bc`. These shell functions are defined in templates/scripts/plan/plan.sh.
 */
export function listAgentRequirements(agents: readonly string[]): string[][] {
  const calls = {
    needs_programs: lookUpRequirements(agents).flatMap(({ programs }) => programs),
    needs_debian_packages: listPackagesOfAgents(agents, 'debian'),
    needs_fedora_packages: listPackagesOfAgents(agents, 'fedora'),
  };
  return Object.entries(calls).flatMap(([name, words]) =>
    words.length > 0 ? [[name, ...new Set(words)]] : [],
  );
}

/**
 * Returns one `declare_health_check` shell command for each health check or cloned service that affects where a
 * resource group runs. That shell function is defined in templates/scripts/plan/plan.sh.
 */
export function listChecksThatAffectPlacement(plan: Plan): string[][] {
  const { setting, clones } = getResourceLookupTables(plan);
  const attributes = plan.constraints.flatMap((rule) => {
    const agent = 'attribute' in rule ? setting.get(rule.attribute)?.at(-1) : undefined;
    if (!agent || !('attribute' in rule) || agent.agent === 'ocf:kp2pcm:preempt-delay') return [];
    if (isPartOfLinkWait(rule) || isPartOfServiceReadiness(rule)) return [];
    const isNeeded = rule.kind === 'rule' ? rule.score === '-INFINITY' : agent.attributes['weight'] === '0';
    const bad = getValueThatMeansCheckFailed(rule);
    return [{ name: rule.attribute, agent: agent.id, bad, by: rule.resource, isNeeded }];
  });
  const services = plan.colocations
    .filter((one) => !isPartOfServiceReadiness(one))
    .flatMap(({ resource: by, with: other, score }) => {
      const name = clones.find(({ id }) => id === other)?.of;
      return name === undefined
        ? []
        : [{ name, agent: name, bad: '', by, isNeeded: typeof score === 'string' }];
    });
  const grouped = groupByKey([...attributes, ...services], ({ name }) => name);
  return [...grouped.values()].map((all) => {
    const [{ name, agent, bad }] = all;
    const dependentGroups = all.flatMap(({ by, isNeeded }) => (isNeeded ? [by] : []));
    return ['declare_health_check', name, agent, bad, ...new Set(dependentGroups)];
  });
}

function listExpectedVersionDeclarations({ release }: Plan): string[][] {
  if (!release) return [];
  const { from, before } = findReleasesWithSameParsing(release);
  return [['set_expected_keepalived_version', release, 'from', from, ...(before ? ['before', before] : [])]];
}

/** Returns the shell commands that say what becomes of the stops of Keepalived in the user's scripts. */
function listStopDeclarations({ keepalivedStops }: Plan, formatNodeName: NodeNameFormatter): CommandWord[][] {
  const { copies = [], handled = [] } = keepalivedStops ?? {};
  return [
    ...copies.map(({ node, path, edits }) => [
      'copy_script',
      'on',
      formatNodeName(node),
      path,
      ...listEditWords(edits),
    ]),
    ...handled.map(({ node, path }) => ['accept_stops', 'on', formatNodeName(node), 'in', path]),
  ];
}

/** Returns one `declare_role_check` shell command for each check that fails on some nodes by design. */
function listRoleCheckDeclarations({ roleChecks = [] }: Plan): string[][] {
  return roleChecks.map(({ attribute, succeedsOn }) => ['declare_role_check', attribute, succeedsOn]);
}

/**
 * Returns the shell commands that describe the clones that groups follow. The rollback also needs Keepalived's
 * priorities, which the scores of such a group do not show. templates/scripts/replication/replication.sh defines the functions.
 */
function listReplicationDeclarations(
  { followed = [], instances }: Plan,
  formatNodeName: NodeNameFormatter,
): CommandWord[][] {
  const nodesByGroup = new Map(instances.map(({ group, nodes }) => [group, nodes]));
  return followed.flatMap(({ group, resource, roleScripts = [] }) => [
    ['declare_followed_resource', group, resource],
    ...(nodesByGroup.get(group) ?? []).map(({ node, priority, nopreempt }) => [
      'declare_keepalived_priority',
      group,
      formatNodeName(node),
      `${priority ?? 'unknown'}`,
      nopreempt ? 'nopreempt' : 'preempt',
    ]),
    ...roleScripts.map((script) => ['declare_role_script', resource, script]),
  ]);
}

/**
 * Returns one `declare_preempt_delay` shell command for each resource group that has a preempt_delay. If the nodes have
 * different delays, the longest delay is used.
 */
function listFailbackDelays(plan: Plan): string[][] {
  return plan.constraints.flatMap((rule) => {
    const agents = (rule.kind === 'rule' && getResourceLookupTables(plan).setting.get(rule.attribute)) || [];
    const delays = agents.flatMap(({ agent, attributes }) =>
      agent === 'ocf:kp2pcm:preempt-delay' ? Number(attributes['delay']) : [],
    );
    return delays.length > 0 ? [['declare_preempt_delay', rule.resource, `${Math.max(...delays)}`]] : [];
  });
}

/**
 * Returns the shell commands at the top of a generated script that declare what this migration needs, such as
 * `needs_file …` and `needs_secret …`. They cover files, packages, secrets, health checks and similar facts.
 * These shell functions are defined in templates/scripts/plan/plan.sh.
 */
export function listRequirementsAsShellCommands(plan: Plan): CommandWord[][] {
  const { scripts = [], secrets, balancers = [], nodes } = plan;
  const { addresses, primitives } = getResourceLookupTables(plan);
  const formatNodeName = createNodeNameFormatter(nodes);
  const scriptsByRequirement = groupByKey(scripts, ({ user = '', group = '', access, path }) =>
    JSON.stringify([user, group, access, path]),
  );
  const files = [...scriptsByRequirement.values()].flat();
  const recordUnitsOfRule = (command: string, rule: string): string[][] => {
    const units = primitives.flatMap(({ agent, origin }) =>
      origin.rule === rule && agent.startsWith('systemd:') ? [agent.slice('systemd:'.length)] : [],
    );
    return units.length > 0 ? [[command, ...units]] : [];
  };
  return [
    ...listExpectedVersionDeclarations(plan),
    ...files.map(({ node, user = '', group = '', access, path, mustBeSafe }) => [
      ...['needs_file', 'on', formatNodeName(node), 'to', mustBeSafe ? 'run-if-safe' : access, path],
      ...(user === '' && group === '' ? [] : ['as', user]),
      ...(group === '' ? [] : [group]),
    ]),
    ...listAgentRequirements(listAgentsAndChecker(plan)),
    ...listChecksThatAffectPlacement(plan),
    ...listRoleCheckDeclarations(plan),
    ...listStopDeclarations(plan, formatNodeName),
    ...listAcceptedControls(plan).map((place) => ['accept_control_of_keepalived', place]),
    ...listReplicationDeclarations(plan, formatNodeName),
    ...listFailbackDelays(plan),
    ...listDrillWarnings(plan).map((text) => ['warn_before_drill', text]),
    ...[...mapGroupsToClonedServices(plan)].flatMap(([group, services]) =>
      services.length > 0 ? [['declare_services_of_group', group, ...services.map(({ id }) => id)]] : [],
    ),
    ...recordUnitsOfRule('record_units_found_in_track_scripts', 'managed-service'),
    ...recordUnitsOfRule('record_units_that_replace_notify_scripts', 'notified-service'),
    ...addresses.flatMap(({ resource, leaves }) =>
      leaves ? [['mark_vip_for_move_to_base_interface', resource, leaves]] : [],
    ),
    ...(balancers.length > 0
      ? [
          [
            'add_load_balancers_to_plan',
            balancers[0]?.keeper ?? '',
            ...balancers.map(({ node }) => formatNodeName(node)),
          ],
        ]
      : []),
    ...balancers.flatMap(({ node, services = [] }) =>
      services.length > 0 ? [['declare_virtual_servers', formatNodeName(node), ...services]] : [],
    ),
    ...secrets.map(({ placeholder, kind, source }) => ['needs_secret', placeholder, kind, source]),
    ...(plan.commandsWithSecrets ?? []).map(({ node, isAssumed, place, words }) => [
      ...['needs_secrets_of_command', 'on', formatNodeName(node), isAssumed ? 'like' : 'at', place],
      ...words,
    ]),
  ];
}
