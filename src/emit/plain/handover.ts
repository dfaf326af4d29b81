import { getAgentInstallPath } from '../../../templates/agents/index.ts';
import { getResourceLookupTables, listPrimitivesInGroupOrClone } from '../../plan/contents.ts';
import { mapGroupsToClonedServices } from '../../plan/downtime-by-event.ts';
import type { Plan, Primitive } from '../../plan/plan.ts';
import { isRetryWrapper, unwrapAgent } from '../../plan/wrapped-agents.ts';
import { escapeToSingleLine, quoteText } from '../../shell/quote-text.ts';
import { createNodeNameFormatter } from '../commands/words.ts';
import { isAgentFile } from '../scripts/parts.ts';

/**
 * Builds a shell command that will run on a cluster node, by quoting each argument and joining them with spaces. The
 * script templates quote the whole command a second time, because they pass it to ssh as one argument.
 */
export function formatShellCommand(...words: readonly string[]): string {
  return words.map(quoteText).join(' ');
}

/**
 * Matches the resource agents that Pacemaker may start while Keepalived still holds the VIPs. These are fence agents,
 * health checks, and helpers that do not touch the VIPs.
 */
const harmlessAgents =
  /^stonith:|^ocf:(?:heartbeat:(?:ethmonitor|Delay)|pacemaker:(?:ping|attribute)|kp2pcm:(?:track(?:-\w+)?|neighbours|preempt-delay|promote-secondaries))$/;

/**
 * Lists the IDs of the resources, such as VIPs and services, that would conflict with a running Keepalived. Pacemaker
 * must not manage these resources before the cutover.
 */
export function listResourcesToStartAtCutover(plan: Plan): string[] {
  return getResourceLookupTables(plan)
    .outermost.filter(
      ({ id }) => !listPrimitivesInGroupOrClone(plan, id).every(({ agent }) => harmlessAgents.test(agent)),
    )
    .map(({ id }) => id);
}

/** Lists the nodes that may run a resource. Returns undefined if no node is banned. */
export function listAllowedNodes(plan: Plan, id: string): string[] | undefined {
  const bans = plan.constraints.filter(({ kind, resource }) => kind === 'avoids' && resource === id);
  if (bans.length === 0) return undefined;
  return plan.nodes.map(({ name }) => name).filter((name) => bans.every(({ node }) => node !== name));
}

/** Lists the systemd units that Pacemaker takes over, each with the commands that check, disable and enable it. */
export function listManagedSystemdUnits(plan: Plan) {
  const { outermost } = getResourceLookupTables(plan);
  const formatNodeName = createNodeNameFormatter(plan.nodes);
  return outermost.flatMap(({ id }) => {
    const allowedNodes = listAllowedNodes(plan, id);
    // If the unit may run on all nodes, the script needs no node name.
    const places = allowedNodes?.map((name) => ({ node: formatNodeName(name) })) ?? [{ node: null }];
    return listPrimitivesInGroupOrClone(plan, id)
      .filter(({ agent }) => agent.startsWith('systemd:'))
      .map((primitive) => ({
        places,
        ...buildSystemctlCommands(primitive, findCheckedVip(plan, primitive)),
      }));
  });
}

/** For a unit that was found in a check, returns a VIP that this check guards. */
function findCheckedVip(plan: Plan, unit: Primitive): string | undefined {
  if (unit.origin.rule !== 'managed-service') return undefined;
  const services = mapGroupsToClonedServices(plan);
  return plan.instances.find(({ group }) => services.get(group)?.includes(unit))?.addresses[0]?.address;
}

const aliasDirectory = '/usr/local/lib/systemd/system';

function buildSystemctlCommands({ agent, origin }: Primitive, checkedVip: string | undefined) {
  const name = agent.slice('systemd:'.length);
  const unit = /\.(?:service|socket|mount|timer|path|target)$/.test(name) ? name : `${name}.service`;
  const quoted = quoteText(unit);
  const pacemakerDropIn = `/run/systemd/system/${unit}.d/50-pacemaker.conf`;
  const dropIn = quoteText(pacemakerDropIn);
  const aliases = `$(systemctl cat ${quoted} | sed -n "/[%@]/d; s/^Alias=//p")`;
  // If notify scripts control a service, the rollback enables it without starting it. Keepalived's notify scripts will
  // start it, and only on the MASTER.
  const start = origin.rule === 'notified-service' ? [] : ['--now', '--no-block'];
  // Pacemaker can recover a service only if the process that passes the check is the unit's own, and systemd monitors it.
  const [runs, orIdle] = checkedVip
    ? [
        ` && ! { ip -o address show to ${quoteText(checkedVip)} | grep -q . && systemctl show -p SubState ${quoted} | grep -E "exited|dead|failed"; }`,
        ` Or systemd monitors no process of it on the node with ${checkedVip}, so the cluster cannot recover it.`,
      ]
    : ['', ''];
  return {
    // A unit name that is only a systemd alias is rejected. `systemctl disable` would remove the alias, and Pacemaker
    // could then no longer find the service.
    check: `systemctl cat ${quoted} >/dev/null && test "$(systemctl show -p Id --value ${quoted})" = ${quoted}${runs}`,
    missing: escapeToSingleLine(
      `${unit} is missing on a node, or is only an alias of another unit.${orIdle}`,
    ),
    // Pacemaker writes the drop-in only for a unit that it starts. Without it, a shutdown would stop the unit before the
    // VIPs have left. `systemctl disable` reloads systemd.
    disable: `test -e ${dropIn} || printf "[Unit]\\nBefore=pacemaker.service\\n" | install -D -m 644 /dev/stdin ${dropIn} && systemctl disable ${quoted}`,
    // `systemctl disable` removes the aliases in /etc.
    keepAliases: `for name in ${aliases}; do mkdir -p ${aliasDirectory} && ln -s "$(systemctl show -p FragmentPath --value ${quoted})" ${aliasDirectory}/$name || true; done`,
    removeAliases: `for name in ${aliases}; do test ! -L ${aliasDirectory}/$name || rm ${aliasDirectory}/$name; done`,
    // `systemctl list-unit-files`, from which the backup is made, omits the instances of template units.
    isInstance: unit.includes('@'),
    isEnabled: formatShellCommand('systemctl', 'is-enabled', '--quiet', unit),
    enabledLine: `${unit} enabled`,
    enable: formatShellCommand('systemctl', 'enable', ...start, unit),
    pacemakerDropIn,
    unit,
    restartDropIn: `/etc/systemd/system/${unit}.d/51-kp2pcm.conf`,
  };
}

/**
 * Returns the commands that tell kp2pcm's notify agent whether a node is already MASTER or BACKUP. Without them, the
 * agent would run notify_master again when Pacemaker starts the agent on the current MASTER.
 */
export function listCommandsToSetInitialVrrpState(plan: Plan) {
  const { notifiers } = getResourceLookupTables(plan);
  return plan.instances.flatMap(({ group, addresses: [first] }) => {
    const adoptions = notifiers
      .filter((notifier) => notifier.group === group)
      .map(({ agent }) =>
        formatShellCommand(`OCF_RESKEY_tell=${agent.id}`, getAgentInstallPath('notify'), 'adopt'),
      );
    // Also return the group's first VIP. migrate.sh looks for this VIP on each node to find out which node is the
    // MASTER.
    return first && adoptions.length > 0 ? [{ vip: first.address, adoptions }] : [];
  });
}

/**
 * True if the original keepalived.conf has notify scripts. This includes scripts that no longer run after the migration
 * because Pacemaker manages their service directly.
 */
export function hasNotifyScripts(plan: Plan): boolean {
  const { notifiers, primitives } = getResourceLookupTables(plan);
  return notifiers.length > 0 || primitives.some(({ origin }) => origin.rule === 'notified-service');
}

/**
 * Returns the commands with which rollback.sh hands the routes of ocf:heartbeat:Route resources back to Keepalived.
 * Each command sets the protocol number of a route to 18, by which Keepalived recognises its own routes.
 */
export function listCommandsToGiveRoutesToKeepalived(plan: Plan): string[] {
  const keywords = { device: 'dev', gateway: 'via', source: 'src', table: 'table' };
  return getResourceLookupTables(plan)
    .primitives.filter(({ agent }) => unwrapAgent(agent) === 'ocf:heartbeat:Route')
    .map(({ attributes }) => {
      const ip = attributes['family'] === 'ip6' ? 'ip -6' : 'ip';
      const details = Object.entries(keywords).flatMap(([parameter, keyword]) => {
        const value = attributes[parameter];
        return value === undefined ? [] : [keyword, value];
      });
      const route = formatShellCommand(attributes['destination'] ?? '', ...details);
      return `if ${ip} route show exact ${route} proto boot | grep -q .; then ${ip} route change ${route} proto 18; fi`;
    });
}

/**
 * Returns the commands with which rollback.sh cleans up a node. They remove kp2pcm's resource agents, its systemd
 * drop-ins and the firewall rules for no_accept.
 * Pacemaker does not clean up by itself, because it is in maintenance mode during the rollback.
 */
export function listCleanupCommands(plan: Plan): string[] {
  const filter = getAgentInstallPath('no-accept');
  const filters = getResourceLookupTables(plan)
    .primitives.filter(({ agent }) => agent === 'ocf:kp2pcm:no-accept')
    .map(
      ({ id }) =>
        `test ! -x ${filter} || ${formatShellCommand(`OCF_RESOURCE_INSTANCE=${id}`, filter, 'stop')}`,
    );
  const installed = plan.files.filter(
    (file) =>
      isAgentFile(file) ||
      /\.d\/(?:(?:zzzz-)?kp2pcm(?:-start)?|50-pacemaker)\.conf$|\/kp2pcm-wait@/.test(file.path),
  );
  const paths = new Set([
    ...installed.map(({ path }) => path),
    ...listManagedSystemdUnits(plan).flatMap(({ pacemakerDropIn, restartDropIn }) => [
      pacemakerDropIn,
      restartDropIn,
    ]),
  ]);
  const canRetry = getResourceLookupTables(plan).primitives.some(
    ({ agent }) => isRetryWrapper(agent) || /^ocf:kp2pcm:(?:ip-route|rule)$/.test(agent),
  );
  return [
    ...filters,
    ...listManagedSystemdUnits(plan).map(({ removeAliases }) => removeAliases),
    ...[...paths].map((path) => formatShellCommand('rm', '-f', path)),
    ...(canRetry ? ['rm -rf /run/resource-agents/kp2pcm-retry'] : []),
  ];
}

/**
 * Returns a warning for rollback.sh that lists the services that Pacemaker runs through OCF agents. The rollback cannot
 * hand these services back to systemd, so nothing manages them afterwards. Returns '' if there are no such services.
 */
export function describeServicesUnmanagedAfterRollback(plan: Plan): string {
  const ids = getResourceLookupTables(plan).services.flatMap(({ id, agent }) =>
    agent.startsWith('ocf:') ? [id] : [],
  );
  if (ids.length === 0) return '';
  return `Nothing manages ${ids.join(', ')} any more. Restore the previous way of starting these services (systemd or /etc/fstab).`;
}
