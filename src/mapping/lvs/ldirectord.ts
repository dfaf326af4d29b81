import { report } from '../../../grammar/source/diagnostic.ts';
import type { NodeConfiguration } from '../../keepalived/node-configuration.ts';
import {
  type BoundDirective,
  findLinesByKeyword,
  walkDirectiveTree,
} from '../../keepalived/words/bound-directive.ts';
import {
  banFromOtherNodes,
  type Contribution,
  createClone,
  createPrimitive,
  describeOriginOfClusterElement,
  explainLinesInReport,
  type RuleOutcome,
} from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { LdirectordMail, LostMailSetting } from '../model/ldirectord-mail.ts';
import { listBalancingPeers } from '../model/load-balancers.ts';
import { orderMoveAfterStartOfClone } from '../ordering.ts';
import type { Rule } from '../rule.ts';
import { buildLdirectordFiles, checkScriptPath, type Loss, quorumScriptPath } from './ldirectord-files.ts';
import { configurePeers, findLvsHealthCheckerSettings, listServiceAddresses } from './virtual-server.ts';

export const ldirectordFilePath = '/etc/ha.d/ldirectord-kp2pcm.cf';

const name = 'ldirectord';

export const ldirectord: Rule = {
  name,
  sentence:
    'with --lvs ldirectord, a virtual_server becomes a section of ldirectord.cf, and ldirectord runs as a clone',
  translateToPacemaker({ cluster, options, groups, ids }) {
    const lvsConfigs = cluster.configurations.filter(({ virtualServers }) => virtualServers.length > 0);
    if (options.lvs !== 'ldirectord' || lvsConfigs.length === 0) return {};
    const agent = createPrimitive({
      id: ids.reserveId('ldirectord'),
      agent: 'ocf:heartbeat:ldirectord',
      attributes: { configfile: ldirectordFilePath },
      // These intervals and timeouts come from the metadata of ocf:heartbeat:ldirectord.
      operations: [
        { name: 'start', options: { timeout: '15s' } },
        { name: 'stop', options: { timeout: '15s' } },
        { name: 'monitor', options: { interval: '20s', timeout: '10s' } },
      ],
      origin: describeOriginOfClusterElement(
        name,
        'approximate',
        `checks and balances the services of ${ldirectordFilePath}`,
        lvsConfigs.flatMap(({ virtualServers }) => virtualServers.map(({ directive }) => directive)),
      ),
    });
    // Run ldirectord as a clone, because Keepalived also ran its LVS load balancer on every node, not only on the
    // MASTER.
    const clone = createClone(agent);
    const nodes = [...lvsConfigs.map(({ node }) => node), ...listBalancingPeers(cluster)];
    const constraints = banFromOtherNodes(clone.id, nodes, cluster, (node) =>
      describeOriginOfClusterElement(name, 'exact', `the configuration of ${node} has no virtual_server`, []),
    );
    // Order each resource group after the ldirectord clone, so that a node that rejoins the cluster starts ldirectord
    // before it takes over the VIPs. If ldirectord fails to start, the node still takes over the VIPs.
    const origin = describeOriginOfClusterElement(name, 'equivalent', '', []);
    const orders = groups.flatMap((group) => orderMoveAfterStartOfClone(group, clone.id, origin));
    return [
      { resources: [agent, clone], constraints, orders },
      ...lvsConfigs.map(configureLdirectordOnNode),
      ...configurePeers(cluster, configureLdirectordOnNode),
    ];
  },
};

function reportLostClientCertificate({ directive }: NonNullable<NodeConfiguration['sslClient']>) {
  return report(pacemakerFindings.lostOnLdirectord, {
    summary: 'ldirectord sends no client certificate in a check',
    detail: 'A server that requires a client certificate fails the check, and is removed from the service.',
    at: directive.directive.span,
    help: 'check such servers with a command (MISC_CHECK), or translate without --lvs ldirectord',
  });
}

function reportLostMailSetting({ directive, what, remedy }: LostMailSetting) {
  return report(pacemakerFindings.lostOnLdirectord, {
    summary: what,
    at: directive.directive.span,
    help: `${remedy}; without --lvs ldirectord, Keepalived keeps sending this mail`,
  });
}

/** Returns the smtp_alert lines of the virtual and real servers if ldirectord cannot send the mail that they ask for. */
function listLostAlertLines(
  { virtualServers }: NodeConfiguration,
  { section, lost }: LdirectordMail,
): Loss[] {
  if (lost.length === 0 || 'emailalert' in section) return [];
  const what = 'ldirectord sends no mail, because it cannot use the mail settings of global_defs';
  return virtualServers
    .flatMap((virtual) => [virtual, ...virtual.realServers])
    .flatMap(({ smtpAlert, directive }) => (smtpAlert ? findLinesByKeyword(directive, 'smtp_alert') : []))
    .map((directive) => ({ directive, what }));
}

function configureLdirectordOnNode(configuration: NodeConfiguration): Contribution {
  const { node, virtualServers, directives, sslClient } = configuration;
  const { text, checkScript, quorumScript, losses, refused, mail } = buildLdirectordFiles(
    virtualServers,
    directives,
  );
  const files = [
    [ldirectordFilePath, '0600', text, `the virtual servers of ${node} for ldirectord`],
    [checkScriptPath, '0755', checkScript, `the commands of MISC_CHECK, for ldirectord on ${node}`],
    [
      quorumScriptPath,
      '0755',
      quorumScript,
      `the commands of quorum_up and quorum_down, for ldirectord on ${node}`,
    ],
  ] as const;
  const usesTls = virtualServers.some(({ realServers }) =>
    realServers.some(({ checkers }) => checkers.some(({ kind }) => kind === 'SSL_GET')),
  );
  const why =
    'ldirectord checks and balances instead of Keepalived; the report lists the lines that it does not support';
  const servers = virtualServers.map(({ directive }) => directive);
  return {
    files: files.flatMap(([path, mode, content, why]) =>
      content === undefined ? [] : [{ node, path, mode, content, why }],
    ),
    balancers: [
      {
        node,
        keeper: 'ldirectord',
        services: listServiceAddresses(configuration),
        origin: describeOriginOfClusterElement(name, 'approximate', why, servers),
      },
    ],
    outcomes: [
      ...explainTranslationOfVirtualServers(configuration, [
        ...listLostAlertLines(configuration, mail),
        ...losses,
      ]),
      ...findLvsHealthCheckerSettings(configuration).flatMap(explainUnsupportedLvsSetting),
      ...explainTranslationOfSslBlock(configuration, usesTls),
    ],
    diagnostics: [
      ...refused.map(({ directive, what }) =>
        report(pacemakerFindings.notForLdirectord, {
          summary: `ldirectord cannot serve this virtual_server: ${what}`,
          detail: 'No program would balance it after the migration.',
          at: directive.directive.span,
          help: 'translate without --lvs ldirectord, so that Keepalived keeps balancing it',
        }),
      ),
      ...(sslClient && usesTls ? [reportLostClientCertificate(sslClient)] : []),
      ...mail.lost.map(reportLostMailSetting),
      ...losses.map(({ directive, what }) =>
        report(pacemakerFindings.lostOnLdirectord, {
          summary: what,
          detail: 'This line has no equivalent in ldirectord.cf.',
          at: directive.directive.span,
          help: 'without --lvs ldirectord, Keepalived keeps running the health checks and nothing changes',
        }),
      ),
    ],
  };
}

const keepKeepalivedAdvice =
  'If that matters for the service, translate without `--lvs ldirectord`. Keepalived then keeps running the health checks.';

function explainTranslationOfVirtualServers(
  { directives }: NodeConfiguration,
  losses: readonly Loss[],
): RuleOutcome[] {
  // Map each line that ldirectord does not support to its explanation for the report. The lines inside an unsupported
  // block use the explanation of that block, unless they have a more specific one.
  const reasonsByLine = new Map([
    ...losses.flatMap(({ directive, what, whole }) =>
      whole ? [...walkDirectiveTree([directive])].map((line) => [line, what] as const) : [],
    ),
    ...losses.map(({ directive, what }) => [directive, what] as const),
  ]);
  const blocks = findLinesByKeyword({ children: directives }, 'virtual_server', 'virtual_server_group');
  return [
    // Start each explanation with a capital letter, but keep the program name ldirectord in lower case.
    ...[...reasonsByLine].flatMap(([line, what]) =>
      explainLinesInReport(
        [line],
        'approximate',
        `${what.replace(/^(?!ldirectord)./, (letter) => letter.toUpperCase())}.`,
        chooseWorkaroundForUnsupportedLine(line),
      ),
    ),
    ...explainLinesInReport(
      [...walkDirectiveTree(blocks)].filter((line) => !reasonsByLine.has(line)),
      'equivalent',
      `ldirectord does the same, with the settings in ${ldirectordFilePath}.`,
    ),
  ];
}

/**
 * Returns the report's advice for a keepalived.conf line that ldirectord does not support. The advice is to keep
 * Keepalived as the health checker. For the `url` block of an HTTP check, it also suggests a MISC_CHECK with curl.
 */
function chooseWorkaroundForUnsupportedLine({ keywords }: BoundDirective): string {
  const isInHttpCheck = keywords.some((keyword) => keyword === 'HTTP_GET' || keyword === 'SSL_GET');
  return isInHttpCheck && keywords.includes('url')
    ? 'If that matters, replace this check on all servers of the service with a MISC_CHECK ' +
        'that runs a command such as `curl --fail`. ' +
        'Or translate without `--lvs ldirectord`, so that Keepalived keeps running the health checks.'
    : keepKeepalivedAdvice;
}

/**
 * Explains for the report that ldirectord cannot use the certificates in Keepalived's `SSL` block. The block is marked
 * as manual work if there are SSL_GET checks, and as not needed otherwise.
 */
function explainTranslationOfSslBlock({ directives }: NodeConfiguration, usesTls: boolean): RuleOutcome[] {
  const lines = [...walkDirectiveTree(findLinesByKeyword({ children: directives }, 'SSL'))];
  if (!usesTls)
    return explainLinesInReport(
      lines,
      'not-needed',
      'This setting is only for SSL_GET checks, and there are none.',
    );
  return explainLinesInReport(
    lines,
    'manual',
    'ldirectord sends no client certificate in a check, ' +
      'and does not verify the certificate of the server. ' +
      'A server that requires a client certificate fails the check, and is removed from the service.',
    'Let such servers answer the checks without a client certificate. ' +
      'Or replace SSL_GET on all servers of the service with a MISC_CHECK that runs `curl --cert`. ' +
      'Or translate without --lvs ldirectord, so that Keepalived keeps checking them.',
  );
}

function explainUnsupportedLvsSetting(line: BoundDirective): RuleOutcome[] {
  if (line.directive.words[0].value !== 'lvs_timeouts')
    return explainLinesInReport(
      [line],
      'approximate',
      "This is a setting of Keepalived's health checker. ldirectord has no such setting, and uses its own default.",
      keepKeepalivedAdvice,
    );
  return explainLinesInReport(
    [line],
    'manual',
    'Keepalived set the connection timeouts of IPVS when it started. ldirectord does not set them.',
    'Set the timeouts on every node at boot, from a systemd unit that runs `ipvsadm --set 900 120 300`. ' +
      'The numbers are the seconds for tcp, tcpfin and udp, and 0 leaves a timeout unchanged.',
  );
}
