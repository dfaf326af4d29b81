import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { agentText, mailAlertPath } from '../../../templates/agents/index.ts';
import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import type { NodeConfiguration } from '../../keepalived/node-configuration.ts';
import {
  argumentsOf,
  type BoundDirective,
  childrenNamed,
  walkBound,
} from '../../keepalived/words/bound-directive.ts';
import { readBoolean } from '../../keepalived/words/reading-log.ts';
import type { Alert, FateInWords, PlanFile } from '../../plan/plan.ts';
import { isCarried } from '../carried-values.ts';
import {
  assignOutcome,
  attachOutcome,
  createOrigin,
  findGlobalLines,
  type RuleOutcome,
} from '../contribution.ts';
import { defaultWorkaroundOf } from '../default-outcomes/index.ts';
import { pacemakerFindings } from '../findings.ts';
import { type NotifyOwner, notifyOwners } from '../model/notify-owners.ts';
import type { PlacementContext, Rule } from '../rule.ts';
import { joinArguments } from '../script-arguments.ts';

type MailRecipient = ReturnType<typeof recipientsOf>[number];

/** All lines of a node that shape its mail, entries included, and those of further keywords. */
function mailLines(sender: NodeConfiguration, ...further: readonly string[]): BoundDirective[] {
  const keywords = ['notification_email', ...settings.map(({ keyword }) => keyword), ...further];
  return [...walkBound(findGlobalLines(sender, ...keywords))].filter(({ verdict }) => !verdict);
}

/** Addresses with the lines that name them, and why the alert cannot use one. */
function recipientsOf(sender: NodeConfiguration) {
  const entries = findGlobalLines(sender, 'notification_email').flatMap(({ children }) =>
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
  const line = findGlobalLines(sender, keyword).at(-1);
  return line ? (count === 0 ? ['true'] : argumentsOf(line).slice(0, count)) : [];
}

/** The mail settings of all nodes in one alert: the common ones, and those of nodes that differ. */
type MailAcrossNodes = ReturnType<typeof mailAcrossNodes>;

function mailAcrossNodes(
  { nodes, configurations }: FailoverCluster,
  sending: readonly NodeConfiguration[],
  owners: readonly NotifyOwner[],
) {
  // An alert cannot identify a node whose name is assumed.
  const named = new Set(nodes.filter((node) => node.named).map(({ name }) => name));
  const isNamed = ({ node }: NodeConfiguration) => named.has(node);
  const unnamed = sending.filter((sender) => !isNamed(sender));
  const seen = new Set<string>();
  const all = sending.flatMap(recipientsOf).filter(({ address }) => !seen.has(address) && seen.add(address));
  const recipients = all.filter(({ problem }) => problem === undefined);
  const shaped = settings.map(({ keyword, option, count }) => {
    const wordsOf = (sender: NodeConfiguration) => lastWords(sender, keyword, count);
    // A node whose name is assumed can only use the common settings: so they are those of the first such node, if there is one.
    const first = unnamed[0] ?? sending[0];
    const usual = first ? wordsOf(first) : [];
    const differing = sending.filter((sender) => JSON.stringify(wordsOf(sender)) !== JSON.stringify(usual));
    const own = differing.filter(isNamed).flatMap((sender) => [sender.node, joinArguments(wordsOf(sender))]);
    return {
      options: { [option]: joinArguments(usual), [`${option}_of_nodes`]: joinArguments(own) },
      lost: differing
        .filter((sender) => !isNamed(sender))
        .flatMap((sender) => findGlobalLines(sender, keyword)),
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
      ...unnamed.flatMap((sender) => findGlobalLines(sender, 'router_id')),
      ...unnamed.flatMap((sender) =>
        excluded(sender).length > 0 ? findGlobalLines(sender, 'notification_email') : [],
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
  if (address.includes("'")) return 'pcs cannot handle an apostrophe';
  if (!isCarried(address)) return 'Pacemaker’s tools would change it';
  return 'it is not a single plain address, which a mail server expects';
}

const alertFile: PlanFile = {
  path: mailAlertPath,
  mode: '0755',
  content: agentText.mail,
  why: 'alert agent that sends mail when the state of a node changes',
};

const name = 'mail';

export const mail: Rule<PlacementContext> = {
  name,
  sentence:
    'smtp_alert becomes an alert that sends the mail; without smtp_alert the mail settings are not needed',
  apply(context) {
    const { cluster, groups } = context;
    // Without a recipient Keepalived sends no mail either.
    const sends = (configuration: NodeConfiguration) =>
      asking(configuration).length > 0 && recipientsOf(configuration).length > 0;
    const sending = cluster.configurations.filter(sends);
    // The alert recognises moves by the addresses.
    const owners = groups
      .filter(({ addresses }) => addresses.length > 0)
      .flatMap(notifyOwners)
      .filter(({ members }) => members.some(({ configured }) => configured.smtpAlert.value));
    const mails = mailAcrossNodes(cluster, sending, owners);
    const isSent = owners.length > 0 && mails.recipients.length > 0;
    const followed = new Set(
      owners.flatMap(({ members }) => members.map(({ configured }) => configured.directive)),
    );
    return {
      ...(isSent && { alerts: [buildAlert(context, owners, sending, mails)], files: [alertFile] }),
      outcomes: cluster.configurations.flatMap((configuration) =>
        sends(configuration)
          ? assignSentMailOutcomes(configuration, mails, followed)
          : unusedSettings(configuration),
      ),
      diagnostics: [
        ...mails.unwritable.map(cannotBeKept),
        ...sending.flatMap((configuration) => withoutGroup(configuration, followed)),
        ...(isSent ? mails.lost.map(differsUnnamed) : []),
      ],
    };
  },
};

function buildAlert(
  { ids, constraints }: PlacementContext,
  owners: readonly NotifyOwner[],
  configurations: readonly NodeConfiguration[],
  { recipients, options: ofNodes }: MailAcrossNodes,
): Alert {
  const options = {
    // The address that stops last and the one that starts last, and the instance or sync group that changes its state with them.
    watch: joinArguments(
      owners.flatMap(({ group: { addresses }, type, name: owner }) => [
        addresses[0]?.id ?? '',
        addresses.at(-1)?.id ?? '',
        type,
        owner,
      ]),
    ),
    faults: joinArguments(faultWords(owners, constraints)),
    ...ofNodes,
  };
  return {
    id: ids.take('mail'),
    path: mailAlertPath,
    options: Object.fromEntries(Object.entries(options).filter(([, value]) => value !== '')),
    recipients: recipients.map(({ address }) => ({ id: ids.take('mail-recipient'), value: address })),
    origin: createOrigin(name, 'approximate', 'sends mail when a group starts or stops on a node', [
      ...configurations.flatMap(alertLines).filter(isOn),
      ...recipients.map(({ from }) => from),
    ]),
  };
}

function faultWords(owners: readonly NotifyOwner[], constraints: PlacementContext['constraints']): string[] {
  return [...new Set(owners.map(({ group }) => group))].flatMap(({ id, addresses }) =>
    constraints.flatMap((rule) =>
      rule.resource === id && rule.kind === 'rule' && rule.score === '-INFINITY' && rule.node === undefined
        ? [addresses[0]?.id ?? '', rule.attribute, rule.operation, rule.value]
        : [],
    ),
  );
}

/** Every line that enables or disables mail. */
function alertLines(configuration: NodeConfiguration): BoundDirective[] {
  const { instances, syncGroups } = configuration;
  return [
    ...findGlobalLines(configuration, 'smtp_alert', 'smtp_alert_vrrp'),
    ...[...instances, ...syncGroups].flatMap(({ directive }) => childrenNamed(directive, 'smtp_alert')),
  ];
}

/** The instances and sync groups that have smtp_alert on, their own or that of global_defs. */
function asking({ instances, syncGroups }: NodeConfiguration) {
  return [...instances, ...syncGroups].filter(({ smtpAlert }) => smtpAlert.value);
}

const forwarding =
  'In notification_email, write one address per line and leave out the name. Or use an address of plain ASCII letters that forwards to this one. Then translate again.';

const noGroup = {
  fate: 'manual',
  reason:
    'The alert recognises a failover by the VIPs. This instance or sync group has no VIP of its own, so no mail is sent about it.',
  wayOut:
    'No action is needed unless you want these mails. In that case, let your monitoring report the failovers.',
} as const;
const noRecipient = {
  fate: 'manual',
  reason:
    'This node sends no mail, because none of its recipients is a plain address that the alert can use.',
  wayOut:
    'Write only plain addresses in notification_email, or use an address of plain ASCII letters that forwards to the recipients. Then translate again.',
} as const;

/** `followed`: the instances and sync groups that a group of Pacemaker moves with. */
function assignSentMailOutcomes(
  configuration: NodeConfiguration,
  { lost }: MailAcrossNodes,
  followed: ReadonlySet<BoundDirective>,
): RuleOutcome[] {
  const { instances, syncGroups } = configuration;
  const unfollowed = new Set(
    [...instances, ...syncGroups]
      .filter(({ directive }) => !followed.has(directive))
      .flatMap(({ directive }) => childrenNamed(directive, 'smtp_alert')),
  );
  const recipients = recipientsOf(configuration);
  const nothing = !asking(configuration).some(({ directive }) => followed.has(directive))
    ? noGroup
    : recipients.some(({ problem }) => problem === undefined)
      ? undefined
      : noRecipient;
  const atMoves = {
    fate: 'approximate',
    reason:
      'The Pacemaker alert “mail” sends one mail per recipient from the node where the resource group starts (MASTER) or stops (BACKUP, FAULT, Stopping). It sends no mail about BACKUP when a node starts, or about FAULT on a node where the group is not active.',
    wayOut: defaultWorkaroundOf(['vrrp_instance', 'smtp_alert']),
  } as const;
  return [
    ...alertLines(configuration).flatMap((line) =>
      isOn(line)
        ? attachOutcome([line], nothing ?? (unfollowed.has(line) ? noGroup : atMoves))
        : noneSent(line),
    ),
    ...mailLines(configuration, 'router_id').flatMap((line) =>
      attachOutcome([line], nothing ?? settingOutcome(line, recipients, lost)),
    ),
  ];
}

const noneSent = (line: BoundDirective) =>
  assignOutcome([line], 'not-needed', 'This line turns mail off, and the cluster sends none either.');

function settingOutcome(
  line: BoundDirective,
  recipients: readonly MailRecipient[],
  lost: readonly BoundDirective[],
): FateInWords {
  const own = recipients.filter(({ from }) => from === line || line.children.includes(from));
  const unwritten = own.filter(({ problem }) => problem !== undefined);
  const named = unwritten.map(({ address }) => address).join(', ');
  if (unwritten.length > 0) {
    const isAlone = line.children.length === 0;
    const why = [...new Set(unwritten.map(({ problem }) => problem))].join(', ');
    const reason = isAlone
      ? `The alert “mail” sends no mail to ${named}: ${why}.`
      : `The alert “mail” sends mail to the other recipients, but not to ${named}.`;
    return { fate: isAlone ? 'manual' : 'approximate', reason, wayOut: forwarding };
  }
  if (lost.includes(line))
    return {
      fate: 'approximate',
      reason:
        'This setting differs between the nodes, and the alert “mail” cannot identify this node because its name is assumed. The alert uses the setting of another node, or the node name as router_id.',
      wayOut: 'Give the node name together with its file, as in `lb1=lb1.conf`, and translate again.',
    };
  return {
    fate: 'equivalent',
    reason: 'The alert “mail” uses this setting, and each node keeps its own value. See smtp_alert.',
  };
}

/** The mail settings of a node whose instances send none. */
function unusedSettings(configuration: NodeConfiguration): RuleOutcome[] {
  const checks = configuration.directives.some(({ keywords }) => keywords[0] === 'virtual_server');
  const rest = checks
    ? ' If Keepalived stays as the health checker of the real servers, it still uses these settings for mail about them.'
    : '';
  const asked = alertLines(configuration);
  const reason =
    asking(configuration).length > 0
      ? 'Keepalived sent no mail about the VIPs, because notification_email has no recipient.'
      : asked.some(isOn)
        ? 'Every instance has smtp_alert off, so Keepalived sent no mail about the VIPs.'
        : 'No instance has smtp_alert, so Keepalived sent no mail about the VIPs.';
  return [
    ...assignOutcome(mailLines(configuration), 'not-needed', `${reason}${rest}`),
    ...asked.flatMap((line) => (isOn(line) ? assignOutcome([line], 'not-needed', reason) : noneSent(line))),
  ];
}

function isOn(line: BoundDirective): boolean {
  const reading = readBoolean(line);
  return 'value' in reading && reading.value;
}

function withoutGroup(configuration: NodeConfiguration, followed: ReadonlySet<BoundDirective>): Diagnostic[] {
  return asking(configuration)
    .filter(({ directive }) => !followed.has(directive))
    .map(({ name: owner, directive }) =>
      report(pacemakerFindings.mailWithoutGroup, {
        summary: `no mail is sent about '${owner}'`,
        detail:
          'The alert recognises a failover by the VIPs, and this instance or sync group has no VIP of its own.',
        at: directive.directive.span,
        help: 'let your monitoring report its failovers',
      }),
    );
}

function differsUnnamed({ directive }: BoundDirective): Diagnostic {
  return report(pacemakerFindings.mailDiffersUnnamed, {
    summary: `'${directive.words[0].value}' of this node is not kept`,
    detail: 'The alert cannot identify this node, because its name is assumed.',
    at: directive.span,
    help: 'give the node name together with its file: NAME=FILE',
  });
}

function cannotBeKept({ address, from, problem }: MailRecipient): Diagnostic {
  return report(pacemakerFindings.recipientCannotBeKept, {
    summary: `'${address}' gets no mail`,
    detail: `The alert cannot use this recipient: ${problem}.`,
    at: from.directive.span,
    help: 'write one plain address per line, or use an address of plain ASCII letters that forwards to this one',
  });
}
