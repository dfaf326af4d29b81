import { report } from '../../../grammar/source/diagnostic.ts';
import type { NodeConfiguration } from '../../keepalived/node-configuration.ts';
import { type BoundDirective, childrenNamed, walkBound } from '../../keepalived/words/bound-directive.ts';
import {
  assignOutcome,
  banFromOtherNodes,
  type Contribution,
  createClone,
  createOrigin,
  createPrimitive,
  type RuleOutcome,
} from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import { colocateWithClone } from '../ordering.ts';
import type { Rule } from '../rule.ts';
import { checkScriptPath, type Loss, ldirectordFiles, quorumScriptPath } from './ldirectord-files.ts';
import { checkerSettings } from './virtual-server.ts';

export const ldirectordFilePath = '/etc/ha.d/ldirectord-kp2pcm.cf';

const name = 'ldirectord';

export const ldirectord: Rule = {
  name,
  sentence:
    'with --lvs ldirectord a virtual_server becomes a section of ldirectord.cf, and ldirectord a clone',
  apply({ cluster, options, groups, ids }) {
    const serving = cluster.configurations.filter(({ virtualServers }) => virtualServers.length > 0);
    if (options.lvs !== 'ldirectord' || serving.length === 0) return {};
    const agent = createPrimitive({
      id: ids.take('ldirectord'),
      agent: 'ocf:heartbeat:ldirectord',
      attributes: { configfile: ldirectordFilePath },
      // As the agent advertises them.
      operations: [
        { name: 'start', options: { timeout: '15s' } },
        { name: 'stop', options: { timeout: '15s' } },
        { name: 'monitor', options: { interval: '20s', timeout: '10s' } },
      ],
      origin: createOrigin(
        name,
        'approximate',
        `checks and balances the services of ${ldirectordFilePath}`,
        serving.flatMap(({ virtualServers }) => virtualServers.map(({ directive }) => directive)),
      ),
    });
    // Keepalived balanced on every node, active or not.
    const clone = createClone(agent);
    const nodes = serving.map(({ node }) => node);
    const constraints = banFromOtherNodes(clone.id, nodes, cluster, (node) =>
      createOrigin(name, 'exact', `no file of ${node} has a virtual_server`, []),
    );
    // A node that returns gets the addresses after ldirectord has started; where that fails, it gets them all the same.
    const orders = groups.flatMap((group) => {
      const origin = createOrigin(name, 'equivalent', '', []);
      return colocateWithClone({ id: '', resource: group.id, with: clone.id, score: 0, origin }, group)
        .orders;
    });
    return [{ resources: [agent, clone], constraints, orders }, ...serving.map(onNode)];
  },
};

function onNode(configuration: NodeConfiguration): Contribution {
  const { node, virtualServers, directives, sslClient } = configuration;
  const { text, checkScript, quorumScript, losses, refused } = ldirectordFiles(virtualServers, directives);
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
    balancers: [{ node, keeper: 'ldirectord', origin: createOrigin(name, 'approximate', why, servers) }],
    outcomes: [
      ...assignServerOutcomes(configuration, losses),
      ...checkerSettings(configuration).flatMap(settingOutcome),
      ...assignTlsOutcomes(configuration, usesTls),
    ],
    diagnostics: [
      ...refused.map(({ directive, what }) =>
        report(pacemakerFindings.notForLdirectord, {
          summary: `ldirectord cannot serve this virtual_server: ${what}`,
          detail: 'No program would balance it after the migration.',
          at: directive.directive.span,
          help: 'leave it to Keepalived: translate without --lvs ldirectord',
        }),
      ),
      ...(sslClient && usesTls
        ? [
            report(pacemakerFindings.lostOnLdirectord, {
              summary: 'ldirectord sends no client certificate in a check',
              detail: 'A server that requires one fails the check, and is removed from the service.',
              at: sslClient.directive.directive.span,
              help: 'check such servers with a command (MISC_CHECK), or translate without --lvs ldirectord',
            }),
          ]
        : []),
      ...losses.map(({ directive, what }) =>
        report(pacemakerFindings.lostOnLdirectord, {
          summary: what,
          detail: 'The line has no counterpart in ldirectord.cf.',
          at: directive.directive.span,
          help: 'without --lvs ldirectord Keepalived continues to check, and nothing changes',
        }),
      ),
    ],
  };
}

const backToKeepalived =
  'If that matters for the service, translate without `--lvs ldirectord`: Keepalived continues as before.';

function assignServerOutcomes({ directives }: NodeConfiguration, losses: readonly Loss[]): RuleOutcome[] {
  // The lines of a dropped block have its reason, unless they have one of their own.
  const lost = new Map([
    ...losses.flatMap(({ directive, what, whole }) =>
      whole ? [...walkBound([directive])].map((line) => [line, what] as const) : [],
    ),
    ...losses.map(({ directive, what }) => [directive, what] as const),
  ]);
  const blocks = childrenNamed({ children: directives }, 'virtual_server', 'virtual_server_group');
  return [
    // The program's name keeps its small letter.
    ...[...lost].flatMap(([line, what]) =>
      assignOutcome(
        [line],
        'approximate',
        `${what.replace(/^(?!ldirectord)./, (letter) => letter.toUpperCase())}.`,
        wayOutOf(line),
      ),
    ),
    ...assignOutcome(
      [...walkBound(blocks)].filter((line) => !lost.has(line)),
      'equivalent',
      `ldirectord does the same, with the settings in ${ldirectordFilePath}.`,
    ),
  ];
}

/** A command can request a page in any way; it must be the only kind of check that the servers share. */
function wayOutOf({ keywords }: BoundDirective): string {
  const isOfPage = keywords.some((keyword) => keyword === 'HTTP_GET' || keyword === 'SSL_GET');
  return isOfPage && keywords.includes('url')
    ? 'If that matters, check all servers of the service with a command in MISC_CHECK, such as `curl --fail`, instead of this check; or translate without `--lvs ldirectord`, and Keepalived continues as before.'
    : backToKeepalived;
}

/** The files with which SSL_GET checks identify themselves. */
function assignTlsOutcomes({ directives }: NodeConfiguration, usesTls: boolean): RuleOutcome[] {
  const lines = [...walkBound(childrenNamed({ children: directives }, 'SSL'))];
  if (!usesTls) return assignOutcome(lines, 'not-needed', 'It is for SSL_GET checks, and there is none.');
  return assignOutcome(
    lines,
    'manual',
    'ldirectord sends no client certificate in a check, and does not verify that of the server. A server that requires one fails the check, and is removed from the service.',
    'Let such servers answer the checks without a certificate, check them with a command (MISC_CHECK with `curl --cert` instead of SSL_GET, for all servers of the service), or leave them to Keepalived: translate without --lvs ldirectord.',
  );
}

function settingOutcome(line: BoundDirective): RuleOutcome[] {
  if (line.directive.words[0].value !== 'lvs_timeouts')
    return assignOutcome(
      [line],
      'approximate',
      'It is a setting of the checkers of Keepalived. ldirectord has no such setting, and uses its own default.',
      backToKeepalived,
    );
  return assignOutcome(
    [line],
    'manual',
    'Keepalived set the timeouts of connections in the kernel when it started; ldirectord does not.',
    'Set them at each boot of every node, from a systemd unit: `ipvsadm --set 900 120 300` with the seconds for tcp, tcpfin and udp; 0 leaves one as it is.',
  );
}
