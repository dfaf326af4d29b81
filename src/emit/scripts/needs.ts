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

/** A program or OCF agent that a node needs, and the extra package that has it on Debian and on Fedora or RHEL. */
interface Requirement {
  readonly program: string;
  readonly debian?: string;
  readonly fedora?: string;
}

const inPackage = (program: string, debian = program, fedora = debian): Requirement => ({
  program,
  debian,
  fedora,
});

const arping = inPackage('arping', 'iputils-arping', 'iputils');

const requirements: Readonly<Record<string, readonly Requirement[]>> = {
  'ocf:kp2pcm:neighbours': [arping, inPackage('ping', 'iputils-ping', 'iputils')],
  'ocf:kp2pcm:no-accept': [inPackage('nft', 'nftables')],
  'ocf:heartbeat:IPaddr2': [arping],
  // The ethmonitor agent needs the programs arping and bc. If one is missing, it fails with the error "not installed".
  'ocf:heartbeat:ethmonitor': [arping, inPackage('bc')],
  // The package of ldirectord depends on that of ipvsadm.
  'ocf:heartbeat:ldirectord': [
    inPackage('ocf:heartbeat:ldirectord', 'ldirectord'),
    inPackage('ldirectord'),
    { program: 'ipvsadm' },
  ],
  // Without ipvsadm, the cutover would send clients to a real server that has failed.
  [checkerUnit]: [inPackage('ipvsadm')],
  'ocf:heartbeat:nfsserver': [inPackage('exportfs', 'nfs-kernel-server', 'nfs-utils')],
  'ocf:heartbeat:nfsnotify': [
    inPackage('killall', 'psmisc'),
    { program: 'pgrep' },
    inPackage('sm-notify', 'nfs-common', 'nfs-utils'),
  ],
  'ocf:heartbeat:pgsqlms': [inPackage('ocf:heartbeat:pgsqlms', 'resource-agents-paf')],
  // ELRepo has this agent in drbd9x-utils, and no package drbd-pacemaker.
  'ocf:linbit:drbd': [inPackage('ocf:linbit:drbd', 'drbd-utils', 'drbd-pacemaker'), { program: 'drbdadm' }],
  'ocf:pacemaker:ping': [{ program: 'ping', debian: 'iputils-ping' }],
  'stonith:fence_xvm': [inPackage('fence_xvm', 'fence-virt')],
};

/**
 * Matches the fence agents that need their own package, because some releases of fence-agents-all do not include them.
 */
const separatelyPackagedFenceAgents = /^stonith:fence_(aws|azure_arm|gce|virsh)$/;

function lookUpRequirementsOfAgent(agent: string): readonly Requirement[] {
  const [, device] = /^stonith:(fence_.*)$/.exec(agent) ?? [];
  const [, packageSuffix = 'all'] = separatelyPackagedFenceAgents.exec(agent) ?? [];
  const fedora = `fence-agents-${packageSuffix.replaceAll('_', '-')}`;
  const listed = requirements[agent] ?? (device ? [inPackage(device, 'fence-agents', fedora)] : []);
  // Treat an OCF agent as a required program too, because its file must already be installed on each node. Skip
  // kp2pcm's own agents, because migrate.sh installs them.
  return /^ocf:(?!kp2pcm:)/.test(agent) ? [{ program: agent }, ...listed] : listed;
}

const lookUpRequirements = (agents: readonly string[]): Requirement[] =>
  [...new Set(agents.map(unwrapAgent))].sort().flatMap(lookUpRequirementsOfAgent);

/** Lists the agents of a plan, and the health checker if it is Keepalived. */
export const listAgentsAndChecker = (plan: Plan): string[] => [
  ...getResourceLookupTables(plan).primitives.map(({ agent }) => agent),
  ...(plan.balancers?.[0]?.keeper === 'keepalived' ? [checkerUnit] : []),
];

/** Lists the packages that resource agents need in addition to those of the cluster. */
export function listPackagesOfAgents(agents: readonly string[], system: 'debian' | 'fedora'): string[] {
  return [...new Set(lookUpRequirements(agents).flatMap((requirement) => requirement[system] ?? []))];
}

/**
 * Returns the shell commands that tell a generated script which programs and packages the given resource agents need,
 * such as `needs_programs arping bc`. These shell functions are defined in templates/scripts/plan/plan.sh.
 */
export function listAgentRequirements(agents: readonly string[]): string[][] {
  const all = lookUpRequirements(agents);
  // `node_select_packages` leaves a package out on a node that has its program.
  const listPackages = (system: 'debian' | 'fedora'): string[] =>
    all.flatMap(({ program, [system]: name }) => (name ? `${name}=${program}` : []));
  const calls = {
    needs_programs: all.map(({ program }) => program),
    needs_debian_packages: listPackages('debian'),
    needs_fedora_packages: listPackages('fedora'),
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
