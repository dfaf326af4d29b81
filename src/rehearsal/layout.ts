import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import { buildConfigDocument } from '../emit/config-document.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import { readNodeConfigurations } from '../keepalived/read-nodes.ts';
import type { TranslateInput } from '../pipeline/input-and-result.ts';
import { changesMacAddress } from '../plan/contents.ts';
import type { VerificationSubject } from '../plan/pacemaker-state.ts';
import type { Plan } from '../plan/plan.ts';
import { listRehearsalObstacles } from '../plan/rehearsal-obstacles.ts';
import { rehearsalFindings } from './findings.ts';
import { type ConfiguredNode, deriveNetworks, type Network } from './networks.ts';
import { listProbedVips, type ProbedVip } from './probed-vips.ts';
import { deriveStandInUnits, type StandInUnit } from './services.ts';

/** The machines of a rehearsal, as derived from the configurations and the plan. */
export interface Layout {
  readonly plan: Plan;
  readonly nodes: readonly RehearsalNode[];
  readonly networks: readonly Network[];
  readonly vips: readonly ProbedVip[];
  readonly units: readonly StandInUnit[];
  /** The translation, for the differences from Keepalived that it has announced. */
  readonly subject: VerificationSubject;
}

export interface RehearsalNode {
  /** The host name, as in the plan. */
  readonly name: string;
  /** The name of the node's namespace and ports. A host name can be too long for that. */
  readonly machine: string;
  readonly configured: ConfiguredNode;
  readonly configuration: NodeConfiguration;
  /** The unchanged keepalived.conf and the files that it includes, by their paths on the node. */
  readonly files: ReadonlyMap<string, string>;
}

/** Derives the machines for a rehearsal. There is no layout if the cluster cannot be rehearsed. */
export function deriveLayout(
  input: TranslateInput,
  subject: VerificationSubject,
): { readonly layout?: Layout; readonly diagnostics: readonly Diagnostic[] } {
  const { plan } = subject;
  const { readings } = readNodeConfigurations(input);
  const nodes = plan.nodes.flatMap(({ name, file }, at): RehearsalNode[] => {
    const reading = readings.find((candidate) => candidate.name === name);
    const configuration = file === undefined ? undefined : reading?.configuration;
    const [configured] = configuration ? buildConfigDocument([{ configuration, diagnostics: [] }]).nodes : [];
    if (!reading || !configuration || !configured) return [];
    const files = [...reading.text.sources].map(([path, text], index): [string, string] => [
      index === 0 ? mainFile : locateIncludedFile(reading.path, path),
      text,
    ]);
    return [{ name, machine: `lb${at + 1}`, configured, configuration, files: new Map(files) }];
  });
  // A stored plan can name a node whose file is no longer given.
  const planNodes = plan.nodes.map((node) =>
    nodes.some(({ name }) => name === node.name) ? node : { name: node.name, addresses: [] },
  );
  const diagnostics = listRehearsalObstacles({ ...plan, nodes: planNodes }).map((details) =>
    report(rehearsalFindings.cannotBeRehearsed, details),
  );
  if (diagnostics.length > 0) return { diagnostics };
  const networks = deriveNetworks(
    nodes.map(({ configured }) => configured),
    plan,
    nodes.map(({ configuration }) => configuration.facts?.addresses ?? []),
  );
  const configurations = nodes.map(({ configuration }) => configuration);
  const units = deriveStandInUnits(plan, configurations);
  const vips = listProbedVips(plan, networks, configurations, units);
  return { layout: { plan, nodes, networks, vips, units, subject }, diagnostics };
}

const mainFile = '/etc/keepalived/keepalived.conf';

/** Returns the path that an included file has on the node. It keeps its position relative to the main file. */
function locateIncludedFile(mainPath: string, path: string): string {
  if (path.startsWith('/')) return path;
  const [directory, parts] = [mainPath.split('/').slice(0, -1), path.split('/')];
  const differsAt = directory.findIndex((part, at) => part !== parts[at]);
  const common = differsAt < 0 ? directory.length : differsAt;
  const start = ['etc', 'keepalived'].slice(0, Math.max(0, 2 - (directory.length - common)));
  return `/${[...start, ...parts.slice(common)].join('/')}`;
}

/** Lists what a rehearsal of this cluster does not show, as sentences for its result. */
export function listWhatIsNotRehearsed({ plan, nodes, networks, units }: Layout): string[] {
  const configured = nodes.map((node) => node.configured);
  const instances = configured.flatMap((node) => node.instances);
  const unprobed = plan.instances
    .flatMap(({ addresses }) => addresses)
    .filter(({ interfaces }) => Object.values(interfaces).every((name) => name === 'lo'))
    .map(({ address }) => address);
  const stacked = networks
    .flatMap(({ interfaces }) => interfaces)
    .filter((name) => /\.\d|^(?:bond|team|vlan|br)/.test(name ?? ''));
  const sentences = [
    'Your real scripts. Stubs stood in for the check and notify scripts, and they return at once.',
    'Your firewall, switches and routers. The nodes and the client shared a Linux bridge, and only pings, ARP and requests to a stand-in were sent.',
    "Your distribution, and its releases of Keepalived, Pacemaker and the resource agents. The nodes shared this machine's kernel.",
    units.length > 0 &&
      `The real ${units.map(({ name }) => name).join(', ')}. A sleeping process stood in for each service.`,
    plan.cluster.fencing === 'devices' && 'Your fencing devices. A simulated power switch stood in for them.',
    plan.cluster.fencing === 'watchdog' && 'Your watchdog. A simulated one stood in for it.',
    stacked.length > 0 &&
      `VLANs, bonds and bridges. ${[...new Set(stacked)].join(', ')} were ordinary interfaces.`,
    instances.some(({ smtpAlert }) => smtpAlert) && 'Mail (smtp_alert). The nodes had no mail server.',
    configured.some(({ trackProcesses }) => trackProcesses.length > 0) &&
      'The end of a tracked process. Linux reports that to Keepalived only outside of namespaces.',
    configured.some(({ bfdInstances }) => bfdInstances.length > 0) && 'The failure of a BFD session.',
    configured.some(({ notifyFifo, vrrpNotifyFifo }) => notifyFifo ?? vrrpNotifyFifo) &&
      'The lines in the notify FIFO. They were read, but not compared.',
    instances.some(({ virtualInterface }) => virtualInterface) &&
      'Two owners of a VIP with a virtual MAC address. The client cannot tell such nodes apart.',
    changesMacAddress(plan) &&
      'Clients that ignore gratuitous ARP. The VIPs got another MAC address, and migrate.sh ran with --accept-new-mac.',
    unprobed.length > 0 && `The downtime of ${unprobed.join(', ')}. No client can reach a VIP on lo by ARP.`,
    instances.some(({ virtualRoutes, virtualRules }) => virtualRoutes.length + virtualRules.length > 0) &&
      'Traffic through virtual routes and rules. The routes were only looked up on the nodes, and the rules were not checked.',
    plan.instances.length > 1 &&
      'The loss of each node. The node that left, lost its link or died was the one with the first VIP.',
    plan.manualSteps.length > 0 && 'The manual steps of MIGRATION.md.',
  ];
  return sentences.filter((sentence) => sentence !== false);
}
