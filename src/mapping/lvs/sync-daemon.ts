import { report } from '../../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../../grammar/source/grouped.ts';
import { checkerFile } from '../../keepalived/lvs/checker-file.ts';
import { readSyncDaemon, type SyncDaemon, syncOptions } from '../../keepalived/lvs/sync-daemon.ts';
import type { NodeConfiguration } from '../../keepalived/node-configuration.ts';
import { childrenNamed } from '../../keepalived/words/bound-directive.ts';
import { quoteText } from '../../shell/quote-text.ts';
import type { TranslateOptions } from '../../translation.ts';
import { type Contribution, carriedByHand, fatesOf, globalLines } from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { Rule } from '../rule.ts';
import { checkerFilePath } from './checker-unit.ts';

export const syncDaemon: Rule = {
  name: 'sync-daemon',
  sentence:
    'lvs_sync_daemon continues with the checkers of Keepalived, without its instance; without these it is a manual step, and without virtual servers not needed',
  apply({ cluster: { configurations }, options }) {
    const found = configurations.flatMap((configuration) => daemonOf(configuration) ?? []);
    if (configurations.every(({ virtualServers }) => virtualServers.length === 0))
      return nothingBalanced(found);
    return found.flatMap((daemon) => [
      {
        fates: fatesOf(
          daemon.others,
          'not-needed',
          'Keepalived used an earlier line, or one in global_defs, instead of this one.',
        ),
      },
      balanced(daemon, options),
    ]);
  },
};

type Found = NonNullable<ReturnType<typeof daemonOf>>;

/** The synchronisation daemon of a node, with the lines that Keepalived ignores. */
function daemonOf(configuration: NodeConfiguration) {
  const daemon = readSyncDaemon(configuration);
  const others = [
    ...globalLines(configuration, 'lvs_sync_daemon'),
    ...configuration.instances.flatMap(({ directive }) =>
      childrenNamed(directive, 'lvs_sync_daemon_interface'),
    ),
  ].filter((line) => line !== daemon?.directive);
  return daemon && { configuration, daemon, others };
}

function balanced({ configuration, daemon }: Found, { lvs }: TranslateOptions): Contribution {
  const { directive } = daemon;
  const file = lvs === 'ldirectord' ? undefined : checkerFile(configuration, configuration.release);
  // The rule for virtual servers handles a line that cannot be written.
  if (file?.unwritable.includes(directive)) return {};
  const fates = (fate: 'exact' | 'equivalent', how: string) => ({
    fates: fatesOf([directive], fate, `The line is in ${checkerFilePath} ${how}`),
  });
  if (file?.kept.has(directive)) return fates('exact', 'unchanged: the checker runs both threads.');
  if (file?.rewritten === directive)
    return fates(
      'equivalent',
      'without the instance: every node sends and receives the state of connections at the same time, so that each can take over.',
    );
  return carriedByHand(
    `Synchronise IPVS connections of ${configuration.node}`,
    [directive],
    'Keepalived made the kernel synchronise IPVS connections between the nodes. After the migration they are not synchronised, and open connections through IPVS break at a failover.',
    `To synchronise them again, ${wayOutOn([configuration.node], commandsFor(configuration, daemon))}`,
  );
}

/** Sample files have the line on firewalls too: no connection uses IPVS there, unless another program configures it. */
function nothingBalanced(found: readonly Found[]): Contribution {
  const [first, ...others] = found;
  if (!first) return {};
  const { directive } = first.daemon.directive;
  const ways = groupedBy(found, ({ configuration, daemon }) => commandsFor(configuration, daemon));
  const otherwise = [...ways]
    .map(([commands, own]) =>
      wayOutOn(
        own.map(({ configuration }) => configuration.node),
        commands,
      ),
    )
    .join(' ');
  const instead = `Only if another program configures IPVS: ${otherwise}`;
  return {
    fates: fatesOf(
      found.flatMap((onNode) => [onNode.daemon.directive, ...onNode.others]),
      'not-needed',
      `There is no IPVS service to synchronise: no file has a virtual_server. ${instead}`,
    ),
    diagnostics: [
      report(pacemakerFindings.nothingBalanced, {
        summary: `${directive.words[0].value}: nothing is balanced here`,
        detail: `No file has a virtual_server. ${instead}`,
        at: directive.span,
        help: 'delete the line, on every node that has it',
        notes: others.map(({ configuration, daemon }) => ({
          text: `${configuration.node} has it here`,
          at: daemon.directive.directive.span,
        })),
      }),
    ],
  };
}

/** Options of ipvsadm 1.31 for those of lvs_sync_daemon, which have the same units. */
const optionOf: Readonly<Record<string, string>> = {
  id: '--syncid',
  maxlen: '--sync-maxlen',
  port: '--mcast-port',
  ttl: '--mcast-ttl',
  group: '--mcast-group',
};

function commandsFor({ instances }: NodeConfiguration, daemon: SyncDaemon): string {
  const options = syncOptions(daemon, instances).map(
    ([option, value]) => ` ${optionOf[option] ?? option} ${quoteText(value)}`,
  );
  const command = (role: string) =>
    `\`ipvsadm --start-daemon ${role} --mcast-interface ${quoteText(daemon.interface)}${options.join('')}\``;
  return `${command('master')} and ${command('backup')}`;
}

function wayOutOn(nodes: readonly string[], commands: string): string {
  return `run sender and receiver on ${nodes.join(' and ')} at the same time, which the kernel allows, from a systemd unit after network-online.target: ${commands}.`;
}
