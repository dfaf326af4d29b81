import type { FailoverCluster, FailoverGroup } from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { ScriptService, VrrpScript } from '../../keepalived/node-configuration.ts';
import { findInCommandLine } from '../../keepalived/services/local-commands.ts';
import { findSystemdUnitCheckedByCommand } from '../../keepalived/services/script-services.ts';
import { findProductOfUnit } from '../../keepalived/services/server-units.ts';
import {
  guessSystemdUnitOfProcess,
  parseSingleServiceAction,
  type ServiceCall,
} from '../../keepalived/services/service-idioms.ts';
import { nfsServerUnits } from '../../keepalived/services/storage-commands.ts';
import type { TrackedProcess } from '../../keepalived/tracking/tracked-objects.ts';
import type { BoundDirective } from '../../keepalived/words/bound-directive.ts';
import { type FoundStorage, findStorageManagedByScripts } from '../../mapping/model/found-storage.ts';
import { type MovingGroup, mapInstancesToResourceGroups } from '../../mapping/model/moving-group.ts';
import {
  hasReplicatedData,
  listDatabases,
  listNotifyScriptsOfGroup,
} from '../../mapping/model/replicated-data.ts';
import { listRunningServers } from '../../mapping/model/running-servers.ts';
import {
  buildTrackedObjectKey,
  convertWeightsToColocationScore,
  hasSameWeightOnAllNodes,
  listNotifyScriptFiles,
  listNotifyScripts,
} from '../../mapping/model/settled-services.ts';
import { getEffectiveTrackEntries, type TrackEffect } from '../../mapping/model/tracking.ts';
import { guessRoleChecks } from '../../mapping/tracking/role-checks.ts';
import { ElementIds } from '../../plan/element-ids.ts';
import { type ClusterSettings, formatFileAndLine } from '../../plan/plan.ts';
import { findReplicationProduct } from '../../plan/replication.ts';
import { escapeToSingleLine } from '../../shell/quote-text.ts';
import { wrapText } from '../../text/wrap-text.ts';
import { quoteYaml } from '../escaped-text.ts';
import {
  describeOtherDatabases,
  describeOtherServers,
  draftReplicatedResourceYaml,
  proposeReplicatedResources,
  type ReplicationProposal,
} from './database.ts';
import { proposeDiskAndNfsServices } from './storage.ts';

/** A configuration line that starts or checks a systemd unit. */
interface ServiceUse {
  readonly unit: string;
  readonly group: MovingGroup;
  /** How a line of keepalived.conf uses a service such as haproxy: in a notify script or in a health check. */
  readonly role:
    | 'started' // A notify script starts the systemd unit and does nothing else.
    | 'started besides' // A notify script starts the systemd unit and also runs other commands.
    | 'started on disk' // A notify script mounts a disk, and then starts the systemd unit.
    | 'counted' // A check tests only the systemd unit, so a colocation constraint can replace the check.
    | 'asked besides'; // A check must be kept, because it tests more than the unit or its weight differs by node.
  readonly effects: readonly TrackEffect[];
  readonly text: string;
  readonly from: BoundDirective;
  /**
   * The service that a track script appears to check, judging by the content of the script file. It is absent if kp2pcm
   * made no such guess.
   */
  readonly guess?: ScriptService | undefined;
}

/**
 * Finds the systemd units that keepalived.conf checks, or starts from a notify script. Returns a map from each unit
 * name to the configuration lines that use the unit.
 */
function findServicesUsedByScripts(
  cluster: FailoverCluster,
  groups: readonly MovingGroup[],
): Map<string, ServiceUse[]> {
  const all = groups.flatMap((group) => [
    ...findServicesTestedByChecks(group, cluster),
    ...findServicesStartedByNotifyScripts(group),
    ...findServicesOnDisks(group, cluster),
  ]);
  return groupByKey(all, ({ unit }) => unit);
}

function findServicesTestedByChecks(group: MovingGroup, { configurations }: FailoverCluster): ServiceUse[] {
  const { effects } = getEffectiveTrackEntries(group.source);
  const tracked = groupByKey(
    (['script', 'process'] as const).flatMap((kind) => effects.filter((effect) => effect.kind === kind)),
    buildTrackedObjectKey,
  );
  return [...tracked.values()].flatMap((checkEffects): ServiceUse[] => {
    const [{ kind, name }] = checkEffects;
    const [testedService] = configurations
      .filter(({ node }) => checkEffects.some((effect) => effect.node === node))
      .flatMap(({ scripts, trackProcesses, scriptServices = [] }) => {
        const objects: readonly (VrrpScript | TrackedProcess)[] =
          kind === 'script' ? scripts : trackProcesses;
        const guess = scriptServices.find(({ script }) => kind === 'script' && script === name);
        return objects.flatMap((object) =>
          object.name === name ? findServiceTestedByCheck(object, guess) : [],
        );
      });
    // Do not suggest that Pacemaker manages the service if its check has the `reverse` option. Such a check prefers the
    // nodes on which the service is down.
    if (!testedService || checkEffects.some(({ reverse }) => reverse)) return [];
    const canReplaceCheck =
      testedService.isWhole && hasSameWeightOnAllNodes({ group, effects: checkEffects });
    return [
      { ...testedService, group, role: canReplaceCheck ? 'counted' : 'asked besides', effects: checkEffects },
    ];
  });
}

/** Finds the service that a check tests. `isWhole` in the result is true if the check tests nothing else. */
function findServiceTestedByCheck(check: VrrpScript | TrackedProcess, guess: ScriptService | undefined) {
  const onlyTestedUnit = guess?.unit ?? findSystemdUnitCheckedByCommand(check);
  const text = check.argv.join(' ');
  const unit =
    onlyTestedUnit ??
    ('quorum' in check
      ? undefined
      : findInCommandLine(check.argv, (argv) => findSystemdUnitCheckedByCommand({ argv })));
  if (unit === undefined) return [];
  return [
    {
      unit: guessSystemdUnitOfProcess(unit),
      isWhole: onlyTestedUnit !== undefined && !guess?.obstacle,
      text,
      from: check.directive,
      // An entry under `checks` is proposed only for a script that is not known to do more.
      guess: guess?.obstacle ? undefined : guess,
    },
  ];
}

function parseServiceStartCommand(argv: readonly string[]): ServiceCall | undefined {
  const call = parseSingleServiceAction(argv);
  return call?.verb === 'start' ? call : undefined;
}

function findServicesStartedByNotifyScripts(group: MovingGroup): ServiceUse[] {
  return listNotifyScripts(group).flatMap(({ script: { event, argv, from }, call }): ServiceUse[] => {
    const text = argv.join(' ');
    const startCall = call?.verb === 'start' ? call : findInCommandLine(argv, parseServiceStartCommand);
    if (event !== 'master' || !startCall) return [];
    return [
      { unit: startCall.unit, group, role: call ? 'started' : 'started besides', effects: [], text, from },
    ];
  });
}

/** Finds the services that a notify script starts after it has mounted a disk. They must stop before the disk does. */
function findServicesOnDisks(group: MovingGroup, { configurations }: FailoverCluster): ServiceUse[] {
  const scripts = new Set(listNotifyScriptsOfGroup(group));
  return configurations
    .flatMap(({ dataScripts = [] }) => dataScripts)
    .flatMap(({ notify, unitsOnDisk = [], from }) =>
      notify && scripts.has(notify)
        ? unitsOnDisk.map(
            (unit): ServiceUse => ({
              unit,
              group,
              role: 'started on disk',
              effects: [],
              text: notify.argv.join(' '),
              from,
            }),
          )
        : [],
    );
}

const width = 100;

/**
 * Generates the draft of kp2pcm.yaml for `kp2pcm init`. Only the node addresses are set, if they are known. Everything
 * else, such as fencing devices and services, is suggested in commented-out lines. The draft therefore does not change
 * the translation until the user edits it.
 * @param settings The cluster name and token timeout to suggest. Absent if kp2pcm could not make a plan.
 */
export function draftKp2pcmYaml(cluster: FailoverCluster, settings?: ClusterSettings): string {
  const sources = cluster.configurations.map(({ file }) => file).join(', ');
  const groups = mapInstancesToResourceGroups(cluster, new ElementIds(), {}).filter(
    ({ addresses }) => addresses.length > 0,
  );
  const running = listRunningServers(cluster);
  const proposals = groups.flatMap((group) => proposeReplicatedResources(group, cluster, running));
  // The agent of a replicated resource runs the server, so its unit must not become a service too.
  const usesByUnit = new Map(
    [...findServicesUsedByScripts(cluster, groups)].filter(([unit]) =>
      proposals.every(
        (one) =>
          findReplicationProduct(one.agent) !== findProductOfUnit(unit) && !one.running?.units.includes(unit),
      ),
    ),
  );
  const storage = groups.map((group) => ({
    instance: group.source.name,
    found: findStorageManagedByScripts(group, cluster),
  }));
  const usedNames = new Set(cluster.groups.map(({ name }) => name.toLowerCase()));
  const sections = [
    formatExplanatoryYamlComment(
      `kp2pcm.yaml: migration settings that keepalived.conf cannot express. Generated by kp2pcm init from ${sources}.`,
      'All settings are optional. Lines that begin with a single # are suggestions. ' +
        'To use one, delete the # and the space after it. docs/reference/companion.md describes all keys.',
    ),
    [
      ...formatExplanatoryYamlComment(
        'The name of the cluster, and the token timeout, after which an unresponsive node is considered ' +
          'failed. You can add the key "quorum" to set what a partition without quorum does. ' +
          'Its default depends on the number of nodes and on fencing.',
      ),
      ...commentOutYamlLines([
        'cluster:',
        `  name: ${quoteYaml(settings?.name ?? 'keepalived')}`,
        ...(settings ? [`  token: ${settings.tokenMs}ms`] : []),
      ]),
      ...draftQuorumDevice(cluster, settings),
    ],
    draftNodesSection(cluster),
    draftFencingSection(cluster, hasReplicatedData({ cluster, groups })),
    renderSuggestedChecksAsYaml(usesByUnit, groups),
    draftServicesSection(cluster, usesByUnit, storage, usedNames),
    draftReplicationSection(proposals, usedNames),
    formatExplanatoryYamlComment(
      ...describeOtherDatabases(cluster),
      ...describeOtherServers(running, proposals),
    ),
  ].filter((lines) => lines.length > 0);
  return `${sections.map((lines) => lines.join('\n')).join('\n\n')}\n`;
}

function formatExplanatoryYamlComment(...paragraphs: readonly (string | false | undefined)[]): string[] {
  const lines = paragraphs.flatMap((text) => (text ? wrapText(escapeToSingleLine(text), width) : []));
  return lines.map((line) => `## ${line}`);
}

function commentOutYamlLines(lines: readonly string[]): string[] {
  return lines.map((line) => `# ${line}`);
}

function draftNodesSection({ nodes }: FailoverCluster): string[] {
  // Write the node addresses into the generated kp2pcm.yaml only if every node has a known address. Otherwise write a
  // commented-out example, and Corosync finds the nodes by their host names.
  const isKnown = nodes.every(({ addresses }) => addresses.length > 0);
  const head = isKnown
    ? 'The addresses that Corosync uses. These are the fixed addresses of the nodes on the networks ' +
      'of VRRP. For a second Corosync link, add a second address to each node.'
    : 'The addresses of the nodes are unknown, so Corosync resolves the node names. ' +
      'kp2pcm collect asks the nodes for them. To set them yourself, list one address per Corosync link for each node in place of these examples:';
  const lines = nodes.flatMap(({ name, addresses }, index) => {
    const shown = isKnown ? addresses : [`192.0.2.${index + 1}`];
    return [`  ${quoteYaml(name)}:`, `    addresses: [${shown.map(quoteYaml).join(', ')}]`];
  });
  return [
    ...formatExplanatoryYamlComment(head),
    ...(isKnown ? ['nodes:', ...lines] : commentOutYamlLines(['nodes:', ...lines])),
  ];
}

/** Suggests a quorum device under the key `cluster`. A cluster with an odd number of nodes cannot have one. */
function draftQuorumDevice({ nodes }: FailoverCluster, settings: ClusterSettings | undefined): string[] {
  if (nodes.length % 2 === 1) return [];
  return [
    ...formatExplanatoryYamlComment(
      'A third machine with corosync-qnetd. ' +
        'When the nodes lose contact, its vote lets only one side keep the VIPs. This is not fencing, ' +
        'so it does not protect shared disks. docs/guide/fencing.md has the commands that prepare the machine.',
    ),
    ...commentOutYamlLines([
      `  quorum-device: ${quoteYaml(settings?.quorumDevice?.host ?? 'qnetd.example.com')}`,
    ]),
  ];
}

function draftFencingSection({ nodes }: FailoverCluster, isReplicated: boolean): string[] {
  const devices = nodes.flatMap(({ name }, index) => [
    `    ipmi-${index + 1}:`,
    '      kind: ipmi',
    `      nodes: ${quoteYaml(name)}`,
    '      parameters:',
    `        ip: "192.0.2.${101 + index}"`,
    '        username: cluster',
    `        password: { file: /root/ipmi-${index + 1} }`,
  ]);
  return [
    ...formatExplanatoryYamlComment(
      'Fencing devices, which isolate a node that stops responding. Keepalived itself has no fencing, ' +
        `but fencing is required if the nodes ${isReplicated ? 'replicate data' : 'share disks'}. ` +
        'The other kinds of device are xvm, virsh, vmware, aws, azure, gce, sbd.' +
        (isReplicated ? '' : ' If you decide against fencing, write "fencing: none".'),
      'Without such a device, write "fencing: watchdog" instead of the lines below. ' +
        'A node that hangs or loses quorum then resets itself, and a failover takes 20 s or more. ' +
        `That needs a watchdog on each node${nodes.length > 2 ? '' : ', and the quorum device above'}.`,
    ),
    ...commentOutYamlLines(['fencing:', '  devices:', ...devices]),
  ];
}

function renderSuggestedChecksAsYaml(
  usesByUnit: ReadonlyMap<string, readonly ServiceUse[]>,
  groups: readonly MovingGroup[],
): string[] {
  const roles = guessRoleChecks(groups);
  const guesses = [...usesByUnit.values()]
    .flat()
    .flatMap(({ guess }) => (guess && !roles.has(guess.script) ? guess : []));
  if (guesses.length + roles.size === 0) return [];
  return [
    ...formatExplanatoryYamlComment(
      guesses.length > 0 &&
        'These track scripts appear to check only whether a service is running. ' +
          'Read each script to confirm that. ' +
          'If you enable these lines and Pacemaker manages the service (under "services" below, ' +
          'or with --manage-services), Pacemaker monitors the service itself and no longer runs the script.',
      roles.size > 0 &&
        'The checks with "succeeds-on" have a name that suggests a role, such as the primary database. ' +
          'Enable their lines if they fail on the other nodes by design. ' +
          'Otherwise check.sh reports each node on which they fail.',
    ),
    ...commentOutYamlLines(['checks:']),
    ...[...groupByKey(guesses, ({ script }) => script)].flatMap(([script, [{ file, unit }]]) => [
      ...formatExplanatoryYamlComment(file),
      ...commentOutYamlLines([`  ${quoteYaml(script)}:`, `    service: ${quoteYaml(unit)}`]),
    ]),
    ...[...roles].flatMap(([name, succeedsOn]) =>
      commentOutYamlLines([`  ${quoteYaml(name)}:`, `    succeeds-on: ${succeedsOn}`]),
    ),
  ];
}

function draftServicesSection(
  cluster: FailoverCluster,
  usesByUnit: ReadonlyMap<string, readonly ServiceUse[]>,
  storage: readonly GroupStorage[],
  usedNames: Set<string>,
): string[] {
  const hasAddress = ({ instances }: FailoverGroup) =>
    instances.some(({ addresses }) => addresses.length > 0);
  // Choose a VRRP instance or sync group for the `follows` key of the example service in the generated kp2pcm.yaml.
  // Prefer one that has a VIP over one that has only virtual routes.
  const exampleGroup = cluster.groups.find(hasAddress) ?? cluster.groups[0];
  // If exactly one VRRP instance uses NFS, suggest an NFS server that moves with its VIPs. If several do, suggest a
  // clone, which runs one shared NFS server on every node. A separate server per instance would fail when two instances
  // are active on the same node, because a node can run only one NFS server.
  const [server, ...otherServers] = storage.filter(({ found }) => found.nfsLine);
  const isMovingServer = server !== undefined && otherServers.length === 0;
  const storageServices = storage.flatMap((groupStorage) =>
    proposeDiskAndNfsServices(
      groupStorage.instance,
      groupStorage.found,
      isMovingServer && groupStorage === server,
    ),
  );
  if (usesByUnit.size + storageServices.length === 0) {
    // The example of a web server would mislead the administrator of a database.
    if (listDatabases(cluster).length > 0) return [];
    return [
      ...formatExplanatoryYamlComment(
        'Services that move with the VIPs of an instance, or that run on every node. ' +
          'kp2pcm has recognised no service in your scripts, so nginx is only an example.',
      ),
      ...commentOutYamlLines([
        'services:',
        `  ${reserveUniqueServiceName('web', usedNames)}:`,
        `    follows: ${quoteYaml(exampleGroup?.name ?? 'VI_1')}`,
        '    nginx: {}',
      ]),
    ];
  }
  return [
    ...formatExplanatoryYamlComment(
      'Services that your scripts check or start. Without these lines, the cluster runs your scripts as ' +
        'Keepalived did. If you enable the lines, Pacemaker starts, monitors and stops the services. ' +
        'A notify script that only starts or stops such a service is then no longer run. ' +
        'A check that only tests such a service is replaced by "needed-by", with the same weight.',
    ),
    ...commentOutYamlLines(['services:']),
    ...storageServices.flatMap(({ name, remarks, lines }) => [
      ...formatExplanatoryYamlComment(...remarks),
      ...commentOutYamlLines([
        `  ${reserveUniqueServiceName(name, usedNames)}:`,
        ...lines.map((line) => `    ${line}`),
      ]),
    ]),
    ...[...usesByUnit]
      .filter(([unit]) => !isMovingServer || !nfsServerUnits.includes(unit))
      .flatMap(([unit, mentions]) => draftSystemdServiceYaml(unit, mentions, usedNames)),
  ];
}

interface GroupStorage {
  readonly instance: string;
  readonly found: FoundStorage;
}

function draftReplicationSection(
  proposals: readonly ReplicationProposal[],
  usedNames: Set<string>,
): string[] {
  if (proposals.length === 0) return [];
  // Instances whose scripts promote the same data follow one resource.
  const resources = [...groupByKey(proposals, ({ key }) => key).values()].map((same) => ({
    name: reserveUniqueServiceName(same[0].name, usedNames),
    same,
  }));
  return [
    ...formatExplanatoryYamlComment(
      'Data that your notify scripts promote. If you enable these lines, the cluster adopts the running primary, ' +
        'and promotes a replica after a failure. The VIPs, disks and services of the instance follow the primary. ' +
        'This needs fencing. See docs/guide/database.md, and docs/guide/nfs.md for DRBD.',
    ),
    ...commentOutYamlLines(['replicated:']),
    ...resources.flatMap(({ name, same }) => [
      ...formatExplanatoryYamlComment(...new Set(same.flatMap(({ remarks }) => remarks))),
      ...commentOutYamlLines(draftReplicatedResourceYaml(name, same[0])),
    ]),
    ...commentOutYamlLines([
      'instances:',
      ...resources.flatMap(({ name, same }) =>
        same.flatMap(({ instance }) =>
          instance === undefined ? [] : [`  ${quoteYaml(instance)}:`, `    follows: ${name}`],
        ),
      ),
    ]),
  ];
}

/** Returns a service name that no instance or other service uses yet, and marks it as taken. */
function reserveUniqueServiceName(preferredName: string, usedNames: Set<string>): string {
  let id = preferredName;
  for (let number = 2; usedNames.has(id.toLowerCase()); number++) id = `${preferredName}-${number}`;
  usedNames.add(id.toLowerCase());
  return id;
}

function draftSystemdServiceYaml(
  unit: string,
  mentions: readonly ServiceUse[],
  usedNames: Set<string>,
): string[] {
  const filterByRole = (...roles: ServiceUse['role'][]) =>
    mentions.filter(({ role }) => roles.includes(role));
  const startingGroups = new Set(
    filterByRole('started', 'started besides', 'started on disk').map(({ group }) => group.source.name),
  );
  const [follows] = startingGroups.size === 1 ? startingGroups : [];
  // Find a VRRP instance or sync group whose notify script files might start a service such as haproxy. The generated
  // kp2pcm.yaml asks the user to review those files.
  const groupWithScriptFiles = mentions.find(
    ({ group }) => startingGroups.size === 0 && listNotifyScriptFiles(group).length > 0,
  )?.group;
  const neededByLines = [...groupByKey(filterByRole('counted'), ({ group }) => group)].map(
    ([{ source }, groupChecks]) =>
      `      ${quoteYaml(source.name)}: ${convertWeightsToColocationScore(groupChecks.flatMap(({ effects }) => effects))}`,
  );
  const commands = [...groupByKey(mentions, ({ text }) => text).values()];
  // The name of the systemd unit is converted into a valid Pacemaker resource ID.
  const name = unit.replace(/[^A-Za-z0-9_.-]/g, '-').replace(/^(?![A-Za-z_])/, 's-');
  return [
    ...formatExplanatoryYamlComment(
      ...commands.map(([{ text, from }]) => `${formatFileAndLine(from.directive.span)}: ${text}`),
      filterByRole('asked besides').length > 0 &&
        'A check tests more than this service, or its weight differs between nodes. That check is kept.',
      (startingGroups.size > 1 || filterByRole('started besides').length > 0) &&
        'A notify script that starts this service will still run. Remove the commands that start and stop the service from that script.',
      filterByRole('started on disk').length > 0 &&
        'The script starts this service after it has mounted the disk, so the cluster must stop it before the disk.',
      follows !== undefined &&
        neededByLines.length > 0 &&
        'A check requires this service on every node, but the service would run only on the node that holds the VIPs. Remove the check.',
      groupWithScriptFiles &&
        `${listNotifyScriptFiles(groupWithScriptFiles).join(' and ')} might start and stop this ` +
          `service when the VIPs of ${groupWithScriptFiles.source.name} move. ` +
          'If so, remove those commands from the script, and replace "clone" and "needed-by" below with ' +
          `follows: ${quoteYaml(groupWithScriptFiles.source.name)}.`,
    ),
    ...commentOutYamlLines([
      `  ${reserveUniqueServiceName(name.slice(0, 50), usedNames)}:`,
      `    agent: ${quoteYaml(`systemd:${unit}`)}`,
      ...(follows === undefined
        ? ['    clone: true', ...(neededByLines.length > 0 ? ['    needed-by:', ...neededByLines] : [])]
        : [`    follows: ${quoteYaml(follows)}`]),
    ]),
  ];
}
