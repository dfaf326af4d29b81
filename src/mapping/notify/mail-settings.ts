import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import type { NodeConfiguration } from '../../keepalived/node-configuration.ts';
import { argumentsOf, type BoundDirective, walkBound } from '../../keepalived/words/bound-directive.ts';
import { isCarried } from '../carried-values.ts';
import { globalLines } from '../contribution.ts';
import { joinArguments } from '../script-arguments.ts';
import type { NotifyOwner } from './notify-owners.ts';

export type MailRecipient = ReturnType<typeof recipientsOf>[number];

/** All lines of a node that shape its mail, entries included. */
export function mailLines(sender: NodeConfiguration): BoundDirective[] {
  const keywords = ['notification_email', ...settings.map(({ keyword }) => keyword), 'router_id'];
  return [...walkBound(globalLines(sender, ...keywords))].filter(({ verdict }) => !verdict);
}

/** Addresses with the lines that name them, and why the alert cannot use one. */
export function recipientsOf(sender: NodeConfiguration) {
  const entries = globalLines(sender, 'notification_email').flatMap(({ children }) =>
    children.filter(({ kind, verdict }) => kind === 'entry' && !verdict),
  );
  return entries.flatMap((from) =>
    from.directive.words.map(({ value }) => ({ address: value, from, problem: problemOf(value) })),
  );
}

/** The settings of mail, their options of the alert, and how many words of a line are used. */
const settings = [
  { keyword: 'notification_email_from', option: 'sender', count: 1 },
  { keyword: 'smtp_server', option: 'server', count: 2 },
  { keyword: 'smtp_helo_name', option: 'helo', count: 1 },
  { keyword: 'no_email_faults', option: 'no_email_faults', count: 0 },
] as const;

/** The last line of each setting wins. */
function lastWords(sender: NodeConfiguration, keyword: string, count: number): readonly string[] {
  const line = globalLines(sender, keyword).at(-1);
  return line ? (count === 0 ? ['true'] : argumentsOf(line).slice(0, count)) : [];
}

/** The mail settings of all nodes in one alert: the common ones, and those of nodes that differ. */
export type MailAcrossNodes = ReturnType<typeof mailAcrossNodes>;

export function mailAcrossNodes(
  { nodes, configurations }: FailoverCluster,
  sending: readonly NodeConfiguration[],
  owners: readonly NotifyOwner[],
) {
  // An alert cannot identify a node whose name is assumed.
  const named = new Set(nodes.filter((node) => node.named).map(({ name }) => name));
  const isNamed = ({ node }: NodeConfiguration) => named.has(node);
  const seen = new Set<string>();
  const all = sending.flatMap(recipientsOf).filter(({ address }) => !seen.has(address) && seen.add(address));
  const recipients = all.filter(({ problem }) => problem === undefined);
  const shaped = settings.map(({ keyword, option, count }) => {
    const wordsOf = (sender: NodeConfiguration) => lastWords(sender, keyword, count);
    // A node whose name is assumed can only use the common settings: so they are those of the first such node, if there is one.
    const first = sending.find((sender) => !isNamed(sender)) ?? sending[0];
    const usual = first ? wordsOf(first) : [];
    const differing = sending.filter((sender) => JSON.stringify(wordsOf(sender)) !== JSON.stringify(usual));
    const own = differing.filter(isNamed).flatMap((sender) => [sender.node, joinArguments(wordsOf(sender))]);
    return {
      options: { [option]: joinArguments(usual), [`${option}_of_nodes`]: joinArguments(own) },
      lost: differing.filter((sender) => !isNamed(sender)).flatMap((sender) => globalLines(sender, keyword)),
    };
  });
  const routerIds = sending.flatMap((sender) => {
    const [id] = lastWords(sender, 'router_id', 1);
    return id === undefined || id === sender.node || !isNamed(sender) ? [] : [sender.node, id];
  });
  /** Recipients of other nodes. */
  const excluded = (sender: NodeConfiguration) => {
    const written = new Set(recipientsOf(sender).map(({ address }) => address));
    return recipients.map(({ address }) => address).filter((address) => !written.has(address));
  };
  // Instances about which a node sends no mail, but another does: node, type and name of each.
  const silent = configurations
    .filter(isNamed)
    .flatMap(({ node }) =>
      owners.flatMap(({ type, name, members }) =>
        members.some((member) => member.node === node && !member.configured.smtpAlert.value)
          ? [node, type, name]
          : [],
      ),
    );
  const unnamed = sending.filter((sender) => !isNamed(sender));
  return {
    /** The recipients of all nodes, each once. */
    recipients,
    /** Recipients that no alert can use. */
    unwritable: all.filter(({ problem }) => problem !== undefined),
    options: {
      ...Object.assign({}, ...shaped.map(({ options }) => options)),
      router_ids: joinArguments(routerIds),
      spared: joinArguments(
        sending
          .filter(isNamed)
          .flatMap((sender) => excluded(sender).flatMap((address) => [sender.node, address])),
      ),
      silent: joinArguments(silent),
    } as Record<string, string>,
    /** Lines of nodes whose name is assumed, which the alert cannot apply there. */
    lost: [
      ...shaped.flatMap(({ lost }) => lost),
      ...unnamed.flatMap((sender) => globalLines(sender, 'router_id')),
      ...unnamed.flatMap((sender) =>
        excluded(sender).length > 0 ? globalLines(sender, 'notification_email') : [],
      ),
    ],
  };
}

/**
 * The alert uses plain addresses. pcs 0.11.5 fails at an apostrophe, and Pacemaker's tools change other characters (see
 * isCarried). They keep most others, such as `Ops <ops@example.com>` (pcs 0.11.5, cibadmin of 2.1.5, crmsh 4.4); but the alert passes a recipient
 * to the mail server as one address.
 */
function problemOf(address: string): string | undefined {
  if (/^[\w.!#$%&*+/=?^{|}~@-]+$/.test(address)) return undefined;
  if (address.includes("'")) return 'pcs fails at an apostrophe';
  if (!isCarried(address)) return 'Pacemaker’s tools would change it';
  return 'it is not one plain address, as a mail server expects';
}
