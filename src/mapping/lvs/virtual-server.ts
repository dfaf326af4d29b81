import { report } from '../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import {
  buildLvsOnlyKeepalivedConf,
  type CheckerFile,
  checkerSecretFile,
  listSyncDaemonOptions,
  readLvsSyncDaemonSettings,
  type SyncDaemon,
} from '../../keepalived/lvs/checker-file.ts';
import type { NodeConfiguration } from '../../keepalived/node-configuration.ts';
import {
  type BoundDirective,
  findLinesByKeyword,
  walkDirectiveTree,
} from '../../keepalived/words/bound-directive.ts';
import { formatIpAddress } from '../../keepalived/words/ip-address.ts';
import type { TranslateOptions } from '../../plan/translate-options.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { checkerFilePath, checkerUnit, checkerUnitPath, checkerUnitText } from '../checker-unit.ts';
import {
  type Contribution,
  describeOriginOfClusterElement,
  explainLinesInReport,
  findGlobalDefsLines,
  listSourcePositions,
  type RuleOutcome,
  recordHowLinesAreTranslated,
  requireManualStep,
} from '../contribution.ts';
import { getDefaultTranslationOfKeyword, isLvsHealthCheckerSetting } from '../default-outcomes/index.ts';
import { pacemakerFindings } from '../findings.ts';
import { listBalancingPeers } from '../model/load-balancers.ts';
import type { Rule, RuleContext } from '../rule.ts';
import { reportVirtualServersWithoutVip } from './unused-servers.ts';

const name = 'virtual-server';

export const virtualServer: Rule = {
  name,
  sentence:
    'a virtual_server stays with Keepalived, which keeps running on the same nodes as a health checker without VRRP',
  translateToPacemaker({ cluster, options, groups }) {
    const { configurations } = cluster;
    const lvsConfigs = configurations.filter(({ virtualServers }) => virtualServers.length > 0);
    const unusedPasswords = configurations
      .filter((configuration) => !lvsConfigs.includes(configuration))
      .flatMap(({ directives }) => findLinesByKeyword({ children: directives }, 'SSL'))
      .flatMap((block) => findLinesByKeyword(block, 'password'));
    const passwordOutcomes = explainLinesInReport(
      unusedPasswords,
      'not-needed',
      'This setting is only for the health checks of a virtual_server, and there is no virtual_server.',
    );
    const diagnostics = reportVirtualServersWithoutVip(lvsConfigs, groups);
    if (options.lvs === 'ldirectord' || lvsConfigs.length === 0)
      return { outcomes: passwordOutcomes, diagnostics };
    const peers = listBalancingPeers(cluster);
    return [
      ...lvsConfigs.map(generateLvsHealthCheckerConfig),
      ...configurePeers(cluster, generateLvsHealthCheckerConfig),
      {
        // If every node needs keepalived-checker.service, the plan lists that unit file once instead of once per node.
        files:
          lvsConfigs.length + peers.length === cluster.nodes.length
            ? [unitFile]
            : lvsConfigs.map(({ node }) => ({ node, ...unitFile })),
        outcomes: passwordOutcomes,
        diagnostics,
      },
      warnAboutNodesWithoutKeepalivedConf(lvsConfigs, cluster),
    ];
  },
};

/** Lists the virtual servers that have one address, as ADDRESS:PORT. */
export function listServiceAddresses({ virtualServers }: NodeConfiguration): string[] {
  const services = virtualServers.flatMap(({ service }) => {
    if (service.kind !== 'address') return [];
    const { family, value } = service.address;
    const address = formatIpAddress(family, value);
    return `${family === 'ipv6' ? `[${address}]` : address}:${service.port}`;
  });
  return [...new Set(services)];
}

/** Gives each peer the health checker of the first given node. Only the router_id, which names that node, is left out. */
export function configurePeers(
  cluster: RuleContext['cluster'],
  configure: (configuration: NodeConfiguration) => Contribution,
): Contribution[] {
  const [first] = cluster.configurations;
  if (!first) return [];
  return listBalancingPeers(cluster).map((node) => {
    const { files = [], balancers = [], manualSteps = [] } = configure({ ...first, node });
    const copies = files.map((file) => ({
      ...file,
      content: file.content.replace(/^ *router_id .*\n/m, ''),
      why: `${file.why}; assumed to be as on ${first.node}`,
    }));
    return { files: copies, balancers, manualSteps };
  });
}

/**
 * After the migration, Keepalived keeps running without VRRP, only to check the LVS real servers. This function plans
 * Keepalived's new configuration file for one node, and any manual steps that the file requires.
 */
function generateLvsHealthCheckerConfig(configuration: NodeConfiguration): Contribution {
  const file = buildLvsOnlyKeepalivedConf(configuration);
  if (!file) return {};
  const { node, virtualServers } = configuration;
  const count = virtualServers.length;
  const servers = virtualServers.map(({ directive }) => directive);
  const why = `balances ${count === 1 ? 'a service' : `${count} services`}, as before, whether or not the node holds the address`;
  const password = file.password ? [file.password] : [];
  const { reason, wayOut } = getDefaultTranslationOfKeyword(['SSL', 'password']);
  const reportOmittedLine = (line: BoundDirective, summary: string, detail: string, help: string) =>
    report(pacemakerFindings.leftOutOfCheckerFile, { summary, detail, at: line.directive.span, help });
  return {
    files: [
      {
        node,
        path: checkerFilePath,
        mode: '0600',
        content: `# Configuration of Keepalived on ${node} as a health checker, without VRRP. Written by kp2pcm.\n\n${file.text}`,
        why: `the unchanged virtual servers of ${node} and the settings of their health checks; ${checkerUnit} reads this file after the cutover`,
      },
    ],
    balancers: [
      {
        node,
        keeper: 'keepalived',
        services: listServiceAddresses(configuration),
        origin: describeOriginOfClusterElement(name, 'equivalent', why, servers),
      },
    ],
    manualSteps: password.map((line) => ({
      title: `Add the password for the health checker of ${node}`,
      instruction: `${reason} ${wayOut}`,
      when: 'before',
      from: listSourcePositions([line]),
    })),
    outcomes: explainTranslationOfLvsLines(configuration, file),
    diagnostics: [
      ...password.map((line) =>
        reportOmittedLine(
          line,
          "the password is not in the file for Keepalived's checkers",
          `That file includes ${checkerSecretFile} instead.`,
          'before the cutover, write this line into that file on every node, and make the file readable only by root',
        ),
      ),
      ...file.unwritable.map((line) =>
        reportOmittedLine(
          line,
          "this line is not in the file for Keepalived's checkers: it cannot be written there",
          `${checkerFilePath} has all other lines that the health checker reads.`,
          'add the intended setting on every node after the `prepare` step, before the cutover',
        ),
      ),
    ],
  };
}

/**
 * Explains for the migration report which LVS lines are copied to keepalived-checker.conf and which need manual work. A
 * track_file or bfd_instance block is skipped if a VRRP instance also tracks it, because the VRRP translation explains
 * it.
 */
function explainTranslationOfLvsLines(configuration: NodeConfiguration, file: CheckerFile): RuleOutcome[] {
  const { directives, instances, syncGroups, trackFiles, bfdInstances } = configuration;
  const users = [...instances, ...syncGroups];
  const files = new Set(users.flatMap((user) => user.trackFiles.map((entry) => entry.name)));
  const sessions = new Set(users.flatMap((user) => user.trackBfds.map((entry) => entry.name)));
  const trackedByCheckersAlone = [
    ...trackFiles.filter((tracked) => !files.has(tracked.name)),
    ...bfdInstances.filter((tracked) => !sessions.has(tracked.name)),
  ].map(({ directive }) => directive);
  const blocks = [
    ...findLinesByKeyword({ children: directives }, ...serverBlocks),
    ...findLvsHealthCheckerSettings(configuration),
    ...trackedByCheckersAlone,
  ];
  const copiedLines = [...walkDirectiveTree(blocks)].filter((bound) => file.kept.has(bound));
  const isBlock = (bound: BoundDirective) => bound.keywords.join() === 'virtual_server';
  return [
    ...explainLinesInReport(
      copiedLines.filter(isBlock),
      'equivalent',
      `This line is copied to ${checkerFilePath}, ` +
        'and Keepalived keeps checking and balancing the service. ha_suspend still works, ' +
        'because the kernel notifies the health checker when the VIP is added or removed.',
    ),
    ...explainLinesInReport(
      copiedLines.filter((bound) => !isBlock(bound)),
      'exact',
      `This line is copied unchanged to ${checkerFilePath}, and Keepalived keeps running the health checks.`,
    ),
    ...recordHowLinesAreTranslated([file.password], getDefaultTranslationOfKeyword(['SSL', 'password'])),
    ...explainLinesInReport(
      file.unwritable,
      'manual',
      'This line cannot be written to a configuration file, so it is missing from the configuration of the health checker.',
      `Add the intended setting to ${checkerFilePath} on the node, after the \`prepare\` step and before the cutover.`,
    ),
  ];
}

const serverBlocks: readonly string[] = ['virtual_server', 'virtual_server_group', 'SSL'];

/** Returns the global keepalived.conf lines that configure Keepalived's LVS health checker, such as lvs_timeouts. */
export function findLvsHealthCheckerSettings({ directives }: NodeConfiguration): BoundDirective[] {
  return directives
    .flatMap((root) => [root, ...root.children])
    .filter(
      ({ keywords, kind }) =>
        kind === 'keyword' &&
        !serverBlocks.includes(keywords[0] ?? '') &&
        isLvsHealthCheckerSetting(keywords),
    );
}

const unitFile = {
  path: checkerUnitPath,
  mode: '0644',
  content: checkerUnitText,
  why: 'runs Keepalived without VRRP as a separate unit, which the cutover step starts; it gets the ExecStartPre and ExecStartPost commands of keepalived.service; options in DAEMON_ARGS or KEEPALIVED_OPTIONS do not apply to it',
} as const;

/** Says what the plan assumes about the virtual servers of the nodes whose keepalived.conf was not given. */
function warnAboutNodesWithoutKeepalivedConf(
  [first]: readonly NodeConfiguration[],
  cluster: RuleContext['cluster'],
): Contribution {
  const unknown = cluster.nodes.filter(({ file }) => file === undefined).map(({ name: node }) => node);
  if (unknown.length === 0) return {};
  return {
    diagnostics: [
      report(pacemakerFindings.unknownCheckers, {
        summary: `the virtual servers of ${unknown.join(', ')} are not known`,
        detail:
          listBalancingPeers(cluster).length > 0
            ? `Such a node gets the health checker of ${first?.node}. migrate.sh stops before any change if its virtual servers differ.`
            : 'Such a node gets no health checker. migrate.sh stops before any change if it has real servers.',
        at: first?.virtualServers[0]?.directive.directive.span,
        help: 'give the configuration files of all nodes',
      }),
    ],
  };
}

export const syncDaemon: Rule = {
  name: 'sync-daemon',
  sentence:
    "lvs_sync_daemon stays with Keepalived's health checker, without the instance name; " +
    'without that checker it becomes a manual step, and without virtual servers it is not needed',
  translateToPacemaker({ cluster: { configurations }, options }) {
    const syncDaemons = configurations.flatMap((configuration) => findSyncDaemon(configuration) ?? []);
    if (configurations.every(({ virtualServers }) => virtualServers.length === 0))
      return reportUnusedSyncDaemon(syncDaemons);
    return syncDaemons.flatMap((daemon) => [
      {
        outcomes: explainLinesInReport(
          daemon.others,
          'not-needed',
          'Keepalived used an earlier line, or one in global_defs, instead of this one.',
        ),
      },
      translateSyncDaemon(daemon, options),
    ]);
  },
};

type NodeSyncDaemon = NonNullable<ReturnType<typeof findSyncDaemon>>;

/**
 * Finds a node's lvs_sync_daemon setting. If keepalived.conf has several such lines, `daemon` is the one that
 * Keepalived uses and `others` lists the rest.
 */
function findSyncDaemon(configuration: NodeConfiguration) {
  const daemon = readLvsSyncDaemonSettings(configuration);
  const others = [
    ...findGlobalDefsLines(configuration, 'lvs_sync_daemon'),
    ...configuration.instances.flatMap(({ directive }) =>
      findLinesByKeyword(directive, 'lvs_sync_daemon_interface'),
    ),
  ].filter((line) => line !== daemon?.directive);
  return daemon && { configuration, daemon, others };
}

function translateSyncDaemon(
  { configuration, daemon }: NodeSyncDaemon,
  { lvs }: TranslateOptions,
): Contribution {
  const { directive } = daemon;
  const file = lvs === 'ldirectord' ? undefined : buildLvsOnlyKeepalivedConf(configuration);
  // Skip an lvs_sync_daemon line that cannot be written to keepalived-checker.conf. kp2pcm already reports such lines
  // when it generates that file.
  if (file?.unwritable.includes(directive)) return {};
  const markLineAsCopied = (kind: 'exact' | 'equivalent', how: string) => ({
    outcomes: explainLinesInReport([directive], kind, `This line is copied to ${checkerFilePath} ${how}`),
  });
  if (file?.kept.has(directive))
    return markLineAsCopied(
      'exact',
      'unchanged. The health checker runs both the sending and the receiving thread.',
    );
  if (file?.rewritten === directive)
    return markLineAsCopied(
      'equivalent',
      'without the instance name. Every node then both sends and receives the connection state, so that any node can take over.',
    );
  return requireManualStep(
    `Synchronise IPVS connections of ${configuration.node}`,
    [directive],
    'Keepalived made the kernel synchronise IPVS connections between the nodes. After the migration they ' +
      'are not synchronised, and open connections through IPVS break at a failover.',
    `To synchronise them again, ${describeHowToSetUpIpvsSync([configuration.node], formatIpvsadmCommands(configuration, daemon))}`,
  );
}

/**
 * Reports an `lvs_sync_daemon` line in a cluster without virtual servers. The line is often copied from sample files,
 * and has no effect unless another program configures IPVS.
 */
function reportUnusedSyncDaemon(syncDaemons: readonly NodeSyncDaemon[]): Contribution {
  const [first, ...others] = syncDaemons;
  if (!first) return {};
  const { directive } = first.daemon.directive;
  const daemonsByCommands = groupByKey(syncDaemons, ({ configuration, daemon }) =>
    formatIpvsadmCommands(configuration, daemon),
  );
  const setupText = [...daemonsByCommands]
    .map(([commands, daemons]) =>
      describeHowToSetUpIpvsSync(
        daemons.map(({ configuration }) => configuration.node),
        commands,
      ),
    )
    .join(' ');
  const advice = `If another program configures IPVS, ${setupText}`;
  return {
    outcomes: explainLinesInReport(
      syncDaemons.flatMap((onNode) => [onNode.daemon.directive, ...onNode.others]),
      'not-needed',
      `No configuration has a virtual_server, so there is no IPVS service to synchronise. ${advice}`,
    ),
    diagnostics: [
      report(pacemakerFindings.nothingBalanced, {
        summary: `${directive.words[0].value}: nothing is balanced here`,
        detail: `No configuration has a virtual_server. ${advice}`,
        at: directive.span,
        help: 'delete the line on every node that has it',
        notes: others.map(({ configuration, daemon }) => ({
          text: `${configuration.node} has it here`,
          at: daemon.directive.directive.span,
        })),
      }),
    ],
  };
}

/** Maps the options of `lvs_sync_daemon` to those of ipvsadm 1.31. Both use the same units. */
const ipvsadmOptions: Readonly<Record<string, string>> = {
  id: '--syncid',
  maxlen: '--sync-maxlen',
  port: '--mcast-port',
  ttl: '--mcast-ttl',
  group: '--mcast-group',
};

function formatIpvsadmCommands({ instances }: NodeConfiguration, daemon: SyncDaemon): string {
  const options = listSyncDaemonOptions(daemon, instances).map(
    ([option, value]) => ` ${ipvsadmOptions[option] ?? option} ${quoteText(value)}`,
  );
  const command = (role: string) =>
    `\`ipvsadm --start-daemon ${role} --mcast-interface ${quoteText(daemon.interface)}${options.join('')}\``;
  return `${command('master')} and ${command('backup')}`;
}

function describeHowToSetUpIpvsSync(nodes: readonly string[], commands: string): string {
  return `run both the sender and the receiver on ${nodes.join(' and ')}, from a systemd unit that starts after network-online.target: ${commands}.`;
}
