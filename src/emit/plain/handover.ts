import { agentPath } from '../../../templates/agents/index.ts';
import { contentsOf, primitivesIn } from '../../plan/contents.ts';
import type { Plan, Primitive } from '../../plan/plan.ts';
import { quoteText, visibleLine } from '../../shell/quote-text.ts';
import { nodeWords } from '../command-words.ts';
import { isAgent } from '../script-page.ts';

/** A command for the shell of a node. The templates quote it once more, as one argument of ssh. */
export function joinCommand(...words: readonly string[]): string {
  return words.map(quoteText).join(' ');
}

/** Agents that only report or prepare something. They do no harm while Keepalived still holds the VIPs. */
const harmlessAgents =
  /^stonith:|^ocf:(?:heartbeat:ethmonitor|pacemaker:ping|kp2pcm:(?:track(?:-\w+)?|preempt-delay|promote-secondaries))$/;

/** The ids of the resources that stay unmanaged until the cutover. */
export function listWaitingResources(plan: Plan): string[] {
  return contentsOf(plan)
    .outermost.filter(({ id }) => !primitivesIn(plan, id).every(({ agent }) => harmlessAgents.test(agent)))
    .map(({ id }) => id);
}

/** The units of systemd that Pacemaker takes over, with the commands that check, disable and enable them. */
export function listUnits(plan: Plan) {
  const { outermost, locations } = contentsOf(plan);
  const word = nodeWords(plan.nodes);
  return outermost.flatMap(({ id }) => {
    const banned = (locations.get(id) ?? []).flatMap((rule) => (rule.kind === 'avoids' ? [rule.node] : []));
    const allowed = plan.nodes.filter(({ name }) => !banned.includes(name));
    /** A node of null stands for all nodes. */
    const places = banned.length === 0 ? [{ node: null }] : allowed.map(({ name }) => ({ node: word(name) }));
    return primitivesIn(plan, id)
      .filter(({ agent }) => agent.startsWith('systemd:'))
      .map((primitive) => ({ places, ...describeUnit(primitive) }));
  });
}

function describeUnit({ agent, origin }: Primitive) {
  const name = agent.slice('systemd:'.length);
  const unit = /\.(?:service|socket|mount|timer|path|target)$/.test(name) ? name : `${name}.service`;
  const quoted = quoteText(unit);
  // Keepalived's notify scripts start such a service again, on the MASTER only.
  const start = origin.rule === 'notified-service' ? [] : ['--now', '--no-block'];
  return {
    // `systemctl disable` would remove an alias, and Pacemaker would lose the service.
    check: `systemctl cat ${quoted} >/dev/null && test "$(systemctl show -p Id --value ${quoted})" = ${quoted}`,
    missing: visibleLine(`${unit} is missing on a node, or is only an alias of another unit.`),
    disable: joinCommand('systemctl', 'disable', unit),
    enabledLine: `${unit} enabled`,
    enable: joinCommand('systemctl', 'enable', ...start, unit),
    pacemakerDropIn: `/run/systemd/system/${unit}.d/50-pacemaker.conf`,
  };
}

/** For each group with notify scripts: a VIP that shows its active node, and the commands that adopt the states. */
export function listNotifiers(plan: Plan) {
  const { notifiers } = contentsOf(plan);
  return plan.instances.flatMap(({ group, addresses: [first] }) => {
    const adoptions = notifiers
      .filter((notifier) => notifier.group === group)
      .map(({ agent }) => joinCommand(`OCF_RESKEY_tell=${agent.id}`, agentPath('notify'), 'adopt'));
    return first && adoptions.length > 0 ? [{ vip: first.address, adoptions }] : [];
  });
}

/** True if keepalived.conf has notify scripts, whether an agent runs them or a service has replaced them. */
export function hasNotifyScripts(plan: Plan): boolean {
  const { notifiers, primitives } = contentsOf(plan);
  return notifiers.length > 0 || primitives.some(({ origin }) => origin.rule === 'notified-service');
}

/** Commands that give the routes of ocf:heartbeat:Route Keepalived's protocol number, 18. */
export function listRouteMarks(plan: Plan): string[] {
  const keywords = { device: 'dev', gateway: 'via', source: 'src', table: 'table' };
  return contentsOf(plan)
    .primitives.filter(({ agent }) => agent === 'ocf:heartbeat:Route')
    .map(({ attributes }) => {
      const ip = attributes['family'] === 'ip6' ? 'ip -6' : 'ip';
      const details = Object.entries(keywords).flatMap(([parameter, keyword]) => {
        const value = attributes[parameter];
        return value === undefined ? [] : [keyword, value];
      });
      const route = joinCommand(attributes['destination'] ?? '', ...details);
      return `if ${ip} route show exact ${route} proto boot | grep -q .; then ${ip} route change ${route} proto 18; fi`;
    });
}

/** The drop-in that lets systemd restart Corosync, as the full script installs it. Empty with fencing. */
export function corosyncDropInOf({ cluster }: Plan): string {
  return cluster.fencing === 'none' ? '/etc/systemd/system/corosync.service.d/kp2pcm.conf' : '';
}

/** Commands that remove what the cluster leaves on a node when it ends in maintenance mode. */
export function listCleanups(plan: Plan): string[] {
  const filter = agentPath('no-accept');
  const filters = contentsOf(plan)
    .primitives.filter(({ agent }) => agent === 'ocf:kp2pcm:no-accept')
    .map(({ id }) => `test ! -x ${filter} || ${joinCommand(`OCF_RESOURCE_INSTANCE=${id}`, filter, 'stop')}`);
  const installed = plan.files.filter((file) => isAgent(file) || file.path.endsWith('.d/kp2pcm.conf'));
  const paths = new Set([
    ...installed.map(({ path }) => path),
    ...listUnits(plan).map(({ pacemakerDropIn }) => pacemakerDropIn),
    corosyncDropInOf(plan),
  ]);
  paths.delete('');
  return [...filters, ...[...paths].map((path) => joinCommand('rm', '-f', path))];
}

/** A sentence about services with OCF agents, which the rollback cannot give back to systemd. Empty without any. */
export function describeLeftRunning(plan: Plan): string {
  const ids = contentsOf(plan).services.flatMap(({ id, agent }) => (agent.startsWith('ocf:') ? [id] : []));
  if (ids.length === 0) return '';
  return `Nothing manages ${ids.join(', ')} any more. Restore the previous way of starting these services (systemd or /etc/fstab).`;
}
