import { standbyProgram } from '../../keepalived/scripts/line-edits.ts';
import type { EventCause } from '../../plan/failover-events.ts';
import type { FailureEvent } from '../../rehearsal/events.ts';
import type { Layout, RehearsalNode } from '../../rehearsal/layout.ts';
import {
  findCheckLog,
  findUnitOfCheck,
  nameServiceMarkers,
  nameUnitMarker,
  stopsKeepalived,
  writeCheckSwitch,
  writeLinkToUnit,
  writeUnitSwitch,
} from '../../rehearsal/stand-ins.ts';
import {
  namePort,
  writePartitionScript,
  writeReconnectionScript,
  writeSeparationTest,
} from '../../rehearsal/wiring.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { getHarnessFilePath } from '../nodes/installed-programs.ts';
import type { NodeCluster } from '../nodes/node-cluster.ts';
import { runOutsideNodes, runStandInFunctions } from './fitted-nodes.ts';
import type { Cause, Observer } from './observer.ts';

/** The running machines of a rehearsal. */
export interface Stage {
  readonly cluster: NodeCluster;
  readonly layout: Layout;
  readonly observer: Observer;
}

/** A failure that is about to be caused on a node. */
interface Target extends Stage {
  readonly system: 'Keepalived' | 'Pacemaker';
  readonly event: FailureEvent;
  readonly node: RehearsalNode;
}

interface FailureSwitch extends Cause {
  /** Confirms the failure while it lasts. Two systems that both did nothing would otherwise be rated the same. */
  readonly hasTakenEffect: () => Promise<boolean>;
  /** Runs before the observation of the repair begins. */
  readonly prepareRepair?: () => Promise<unknown>;
  readonly repair: () => Promise<unknown>;
}

const succeeds = (cluster: NodeCluster, script: string): Promise<boolean> =>
  runOutsideNodes(cluster, script).then(
    () => true,
    () => false,
  );

const controlKeepalived = (cluster: NodeCluster, node: RehearsalNode, verb: 'start' | 'stop') =>
  cluster.run(node.machine, `systemctl --quiet ${verb} keepalived.service`);

function switchLink({ cluster, event, node }: Target): FailureSwitch {
  const port = namePort(event.segment ?? 0, node.machine);
  const set = (state: string) => runOutsideNodes(cluster, `ip link set ${port} ${state}`);
  return {
    run: () => set('down'),
    hasTakenEffect: () => succeeds(cluster, `ip link show ${port} && [[ -z $(ip link show ${port} up) ]]`),
    repair: () => set('up'),
  };
}

/** Makes a script, file or further interface fail, and with it the service of the VIPs that track it. */
function switchCheck(target: Target): FailureSwitch {
  const { cluster, layout, event, node } = target;
  const { check, servedVips = [] } = event;
  const markers = layout.vips
    .filter(({ address }) => servedVips.includes(address))
    .map(({ port }) => `/run/cluster${nameServiceMarkers(node.machine)}-${port}`);
  const tracked = check ? switchScriptOrFile(target, check) : switchLink(target);
  return {
    ...tracked,
    breaks: { node: node.name, vips: servedVips },
    run: () =>
      Promise.all([runOutsideNodes(cluster, markers.map((file) => `: >${file}`).join('\n')), tracked.run()]),
    prepareRepair: () => runOutsideNodes(cluster, `rm -f ${markers.join(' ')}; sleep 0.05`),
  };
}

/** The earlier date ends the minute that kp2pcm-standby gives a cloned service after the start of the checks. */
const takeNodeOut = `touch -c -d '2 minutes ago' /run/resource-agents/track-*.script.state; ${standbyProgram} --by=rehearsal`;

function switchScriptOrFile(target: Target, check: NonNullable<FailureEvent['check']>): FailureSwitch {
  const { cluster, layout, system, event, node } = target;
  const managed = system === 'Pacemaker' ? findUnitOfCheck(layout, node, check) : undefined;
  const set = (fails: boolean) => {
    const lines = [writeCheckSwitch(node, check, fails)];
    if (managed?.unit !== undefined)
      lines.push(
        ...(fails ? [writeLinkToUnit(layout, node, check.name, managed.unit)] : []),
        writeUnitSwitch(managed.unit, fails),
      );
    return runStandInFunctions(cluster, node, lines.join('\n'));
  };
  const log = check.kind === 'script' && !managed?.isReplaced ? findCheckLog(node, check.name) : undefined;
  const switches = { run: () => set(true), repair: () => set(false) };
  const isUnitDown = async (): Promise<boolean> =>
    managed?.unit === undefined ||
    (await cluster.tryRun(node.machine, `test -e ${quoteText(nameUnitMarker(managed.unit))}`)).status !== 0;
  // The command that writes a tracked file fails by itself if it cannot do so.
  if (log === undefined) return { ...switches, hasTakenEffect: isUnitDown };
  const file = quoteText(`/run/cluster${log.path}`);
  const waitS = Math.ceil(event.reactionMs[0] / 1000) + 15;
  const hasFailed = `[[ $(tail -n 1 ${file}) == ${log.failingStatus} ]]`;
  const waitUntil = (test: string): string => `until ${test} || ((SECONDS > ${waitS})); do sleep 0.02; done`;
  // The stub cannot do this itself, because preflight would find the daemon's name in it.
  const stopping = {
    run: async () => {
      await set(true);
      await runOutsideNodes(cluster, waitUntil(hasFailed));
      await (system === 'Keepalived'
        ? controlKeepalived(cluster, node, 'stop')
        : cluster.tryRun(node.machine, takeNodeOut));
    },
    repair: () => set(false).then(switchMembership(target).repair),
  };
  const doesStopWork = system === 'Keepalived' || layout.plan.keepalivedStops?.checks.includes(check.name);
  return {
    ...(doesStopWork && stopsKeepalived(node, check.name) ? stopping : switches),
    // Fail right after a run of the check. Both systems then need their longest time, and chance decides nothing.
    awaitMoment: () => runOutsideNodes(cluster, `rm -f ${file}; ${waitUntil(`[[ -s ${file} ]]`)}`),
    // If the cluster does not run the check, it is at fault and not the rehearsal. The verdict then shows that.
    hasTakenEffect: () => (system === 'Pacemaker' ? isUnitDown() : succeeds(cluster, hasFailed)),
  };
}

function switchMembership({ cluster, system, node }: Target): FailureSwitch {
  const { machine, name } = node;
  if (system === 'Keepalived')
    return {
      run: () => controlKeepalived(cluster, node, 'stop'),
      hasTakenEffect: async () =>
        (await cluster.tryRun(machine, 'systemctl is-active keepalived.service')).status !== 0,
      repair: () => controlKeepalived(cluster, node, 'start'),
    };
  // If pcs fails, the new cluster is at fault and not this machine. The VIPs then stay, and the verdict shows that.
  return {
    run: () => cluster.tryRun(machine, `pcs node standby ${quoteText(name)}`),
    hasTakenEffect: async () => true,
    repair: () => cluster.tryRun(machine, `pcs node unstandby ${quoteText(name)}`),
  };
}

function switchPower({ cluster, node: { machine } }: Target): FailureSwitch {
  return {
    run: () => runOutsideNodes(cluster, `${quoteText(getHarnessFilePath('inside.sh'))} power-off ${machine}`),
    hasTakenEffect: async () => (await cluster.tryRun(machine, 'true')).status !== 0,
    // Every repair boots the nodes that are off.
    repair: async () => {},
  };
}

function switchContact({ cluster, layout, node }: Target): FailureSwitch {
  const at = layout.nodes.indexOf(node);
  return {
    run: () => runOutsideNodes(cluster, writePartitionScript(layout, at)),
    hasTakenEffect: async () =>
      layout.nodes.length === 1 || succeeds(cluster, writeSeparationTest(layout, at)),
    repair: () => runOutsideNodes(cluster, writeReconnectionScript(layout)),
  };
}

/** For each cause in the table of events, the function that causes, confirms and repairs it on a node. */
export const switchesByCause: Readonly<Record<EventCause, (target: Target) => FailureSwitch>> = {
  check: switchCheck,
  leave: switchMembership,
  link: switchLink,
  death: switchPower,
  contact: switchContact,
};
