import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { agentText, mailAlertPath } from '../../../templates/agents/index.ts';
import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import type { NodeConfiguration } from '../../keepalived/node-configuration.ts';
import {
  type BoundDirective,
  findLinesByKeyword,
  getKeywordArguments,
  walkDirectiveTree,
} from '../../keepalived/words/bound-directive.ts';
import { readBoolean } from '../../keepalived/words/reading-log.ts';
import type { Alert, FateInWords, PlanFile } from '../../plan/plan.ts';
import { needNoActionUnless } from '../../plan/workaround.ts';
import { isStoredUnchangedInCib } from '../carried-values.ts';
import {
  describeOriginOfClusterElement,
  explainLinesInReport,
  findGlobalDefsLines,
  type RuleOutcome,
  recordHowLinesAreTranslated,
} from '../contribution.ts';
import { getMigrationAdviceForKeyword } from '../default-outcomes/index.ts';
import { pacemakerFindings } from '../findings.ts';
import { translateMailForLdirectord } from '../model/ldirectord-mail.ts';
import { listInstancesAndSyncGroup, type NotifyOwner } from '../model/notify-owners.ts';
import type { PlacementContext, Rule } from '../rule.ts';
import { joinAsShellWords } from '../script-arguments.ts';

type MailRecipient = ReturnType<typeof listMailRecipients>[number];

/**
 * Returns the lines of a node's global_defs that configure mail, including each recipient in notification_email. The
 * caller can name more keywords to include, such as router_id.
 */
function findGlobalMailSettingLines(
  sender: NodeConfiguration,
  ...extraKeywords: readonly string[]
): BoundDirective[] {
  const keywords = ['notification_email', ...settings.map(({ keyword }) => keyword), ...extraKeywords];
  return [...walkDirectiveTree(findGlobalDefsLines(sender, ...keywords))].filter(({ verdict }) => !verdict);
}

/**
 * Returns the notification_email recipients of a node, each with its source line. `problem` is set if the Pacemaker
 * mail alert cannot use the address.
 */
function listMailRecipients(sender: NodeConfiguration) {
  const entries = findGlobalDefsLines(sender, 'notification_email').flatMap(({ children }) =>
    children.filter(({ kind, verdict }) => kind === 'entry' && !verdict),
  );
  return entries.flatMap((from) =>
    from.directive.words.map(({ value }) => ({
      address: value,
      from,
      problem: explainWhyRecipientIsUnusable(value),
    })),
  );
}

/**
 * The mail keywords of global_defs, each with the option of kp2pcm's mail alert agent that replaces it. `count` says
 * how many arguments of the keyword are copied, for example 2 for the host and port of smtp_server.
 */
const settings = [
  { keyword: 'notification_email_from', option: 'sender', count: 1 },
  { keyword: 'smtp_server', option: 'server', count: 2 },
  { keyword: 'smtp_helo_name', option: 'helo', count: 1 },
  { keyword: 'no_email_faults', option: 'no_email_faults', count: 0 },
] as const;

/** Returns the arguments of a global mail setting. If the keyword appears several times, the last line wins. */
function readGlobalMailSetting(sender: NodeConfiguration, keyword: string, count: number): readonly string[] {
  const line = findGlobalDefsLines(sender, keyword).at(-1);
  return line ? (count === 0 ? ['true'] : getKeywordArguments(line).slice(0, count)) : [];
}

/**
 * The mail settings of all nodes, merged for one Pacemaker alert. They consist of common values and of overrides for
 * nodes that differ.
 */
type MailAcrossNodes = ReturnType<typeof mergeMailSettings>;

/**
 * Lists the instances and sync groups about which this node must send no mail, because smtp_alert is off.
 * The result is a flat list of node, type and name, such as `['lb1', 'INSTANCE', 'VI_1', 'lb1', 'GROUP', 'VG_1']`.
 */
function listBlocksWithoutSmtpAlert(node: string, instancesAndSyncGroups: readonly NotifyOwner[]): string[] {
  return instancesAndSyncGroups.flatMap(({ type, name, members }) =>
    members.some((member) => member.node === node && !member.configured.smtpAlert.value)
      ? [node, type, name]
      : [],
  );
}

function mergeMailSettings(
  { nodes, configurations }: FailoverCluster,
  senders: readonly NodeConfiguration[],
  owners: readonly NotifyOwner[],
) {
  // Find the nodes whose real host name is known. The mail alert looks up a node's own settings by its host name.
  const named = new Set(nodes.filter((node) => node.named).map(({ name }) => name));
  const isNamed = ({ node }: NodeConfiguration) => named.has(node);
  const unnamed = senders.filter((sender) => !isNamed(sender));
  const seen = new Set<string>();
  const all = senders
    .flatMap(listMailRecipients)
    .filter(({ address }) => !seen.has(address) && seen.add(address));
  const recipients = all.filter(({ problem }) => problem === undefined);
  const mergedSettings = settings.map(({ keyword, option, count }) => {
    const wordsOf = (sender: NodeConfiguration) => readGlobalMailSetting(sender, keyword, count);
    // A mail setting, such as smtp_server, may differ between nodes. The mail alert has one default value for it, plus
    // exceptions by host name. A node whose host name kp2pcm does not know cannot get an exception. So take the default
    // value from such a node, if there is one.
    const first = unnamed[0] ?? senders[0];
    const defaultValue = first ? wordsOf(first) : [];
    const differing = senders.filter(
      (sender) => JSON.stringify(wordsOf(sender)) !== JSON.stringify(defaultValue),
    );
    const overrides = differing
      .filter(isNamed)
      .flatMap((sender) => [sender.node, joinAsShellWords(wordsOf(sender))]);
    return {
      options: {
        [option]: joinAsShellWords(defaultValue),
        [`${option}_of_nodes`]: joinAsShellWords(overrides),
      },
      lost: differing
        .filter((sender) => !isNamed(sender))
        .flatMap((sender) => findGlobalDefsLines(sender, keyword)),
    };
  });
  const routerIds = senders.flatMap((sender) => {
    const [id] = readGlobalMailSetting(sender, 'router_id', 1);
    return id === undefined || id === sender.node || !isNamed(sender) ? [] : [sender.node, id];
  });
  /**
   * Returns the mail recipients that other nodes configure but this node does not. This node must not send mail to
   * them.
   */
  const findRecipientsOfOtherNodes = (sender: NodeConfiguration) => {
    const written = new Set(listMailRecipients(sender).map(({ address }) => address));
    return recipients.map(({ address }) => address).filter((address) => !written.has(address));
  };
  const silent = configurations
    .filter(isNamed)
    .flatMap(({ node }) => listBlocksWithoutSmtpAlert(node, owners));
  return {
    /** The notification_email addresses of all nodes, without duplicates and without unusable addresses. */
    recipients,
    /** The recipients whose addresses the Pacemaker mail alert cannot use. */
    unwritable: all.filter(({ problem }) => problem !== undefined),
    options: {
      ...Object.assign({}, ...mergedSettings.map(({ options }) => options)),
      router_ids: joinAsShellWords(routerIds),
      spared: joinAsShellWords(
        senders
          .filter(isNamed)
          .flatMap((sender) =>
            findRecipientsOfOtherNodes(sender).flatMap((address) => [sender.node, address]),
          ),
      ),
      silent: joinAsShellWords(silent),
    } as Record<string, string>,
    /**
     * The mail settings that cannot be migrated. The mail alert looks up per-node settings by host name, so a node
     * loses its own settings if kp2pcm does not know its host name.
     */
    lost: [
      ...mergedSettings.flatMap(({ lost }) => lost),
      ...unnamed.flatMap((sender) => findGlobalDefsLines(sender, 'router_id')),
      ...unnamed.flatMap((sender) =>
        findRecipientsOfOtherNodes(sender).length > 0
          ? findGlobalDefsLines(sender, 'notification_email')
          : [],
      ),
    ],
  };
}

/**
 * Returns why the Pacemaker mail alert cannot use a recipient address, or undefined if the address is usable.
 * - pcs 0.11.5 fails on an apostrophe.
 * - Pacemaker's tools change some other characters when they store the address (see isStoredUnchangedInCib).
 * - A form like `Ops <ops@example.com>` is stored correctly, but the mail server expects a plain address.
 */
function explainWhyRecipientIsUnusable(address: string): string | undefined {
  if (/^[\w.!#$%&*+/=?^{|}~@-]+$/.test(address)) return undefined;
  if (address.includes("'")) return 'pcs cannot handle an apostrophe';
  if (!isStoredUnchangedInCib(address)) return 'Pacemaker’s tools would change it';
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
  translateToPacemaker(context) {
    const { cluster, groups } = context;
    // Keepalived sends mail only if smtp_alert is on and notification_email has a recipient.
    const isSendingMail = (configuration: NodeConfiguration) =>
      listInstancesAndGroupsThatSendMail(configuration).length > 0 &&
      listMailRecipients(configuration).length > 0;
    const senders = cluster.configurations.filter(isSendingMail);
    // The mail alert detects a failover by the start and stop of VIP resources, so resource groups without VIPs are
    // left out.
    const owners = groups
      .filter(({ addresses }) => addresses.length > 0)
      .flatMap(listInstancesAndSyncGroup)
      .filter(({ members }) => members.some(({ configured }) => configured.smtpAlert.value));
    const mails = mergeMailSettings(cluster, senders, owners);
    const isSent = owners.length > 0 && mails.recipients.length > 0;
    const blocksWithMail = new Set(
      owners.flatMap(({ members }) => members.map(({ configured }) => configured.directive)),
    );
    return {
      ...(isSent && { alerts: [buildMailAlert(context, owners, senders, mails)], files: [alertFile] }),
      outcomes: cluster.configurations.flatMap((configuration) => {
        const outcomes = isSendingMail(configuration)
          ? recordHowMailSettingsWereTranslated(configuration, mails, blocksWithMail)
          : markMailSettingsNotNeeded(configuration);
        return context.options.lvs === 'ldirectord' ? addUseByLdirectord(outcomes, configuration) : outcomes;
      }),
      diagnostics: [
        ...mails.unwritable.map(reportUnusableRecipient),
        ...senders.flatMap((configuration) =>
          reportInstancesThatStopSendingMail(configuration, blocksWithMail),
        ),
        ...(isSent ? mails.lost.map(reportLostMailSetting) : []),
      ],
    };
  },
};

/** Corrects the outcomes of the mail settings, because ldirectord needs them too, for its mail about real servers. */
function addUseByLdirectord(
  outcomes: readonly RuleOutcome[],
  configuration: NodeConfiguration,
): RuleOutcome[] {
  const { carried, lost } = translateMailForLdirectord(configuration);
  return outcomes.flatMap((outcome) => {
    const { directive, fate, reason } = outcome;
    const loss = lost.find((setting) => setting.directive === directive);
    if (loss && fate !== 'manual')
      return explainLinesInReport(
        [directive],
        'approximate',
        `${fate === 'not-needed' ? '' : `${reason} `}${loss.what}.`,
        `If you need this mail, ${loss.remedy}. Or translate without \`--lvs ldirectord\`.`,
      );
    return fate === 'not-needed' && carried.includes(directive)
      ? explainLinesInReport(
          [directive],
          'equivalent',
          'ldirectord uses this setting for mail about real servers.',
        )
      : outcome;
  });
}

function buildMailAlert(
  { ids, constraints }: PlacementContext,
  owners: readonly NotifyOwner[],
  configurations: readonly NodeConfiguration[],
  { recipients, options: ofNodes }: MailAcrossNodes,
): Alert {
  const options = {
    // Give the mail alert agent the first and the last VIP resource of each resource group. Pacemaker starts the
    // members in order and stops them in reverse order. So the VIPs are all up when the last one has started, and all
    // down when the first one has stopped.
    watch: joinAsShellWords(
      owners.flatMap(({ group: { addresses }, type, name: owner }) => [
        addresses[0]?.id ?? '',
        addresses.at(-1)?.id ?? '',
        type,
        owner,
      ]),
    ),
    faults: joinAsShellWords(listFaultConditionsForMailAlert(owners, constraints)),
    ...ofNodes,
  };
  return {
    id: ids.reserveId('mail'),
    path: mailAlertPath,
    options: Object.fromEntries(Object.entries(options).filter(([, value]) => value !== '')),
    recipients: recipients.map(({ address }) => ({ id: ids.reserveId('mail-recipient'), value: address })),
    origin: describeOriginOfClusterElement(
      name,
      'approximate',
      'sends mail when a group starts or stops on a node',
      [
        ...configurations.flatMap(findSmtpAlertLines).filter(isBooleanSettingOn),
        ...recipients.map(({ from }) => from),
      ],
    ),
  };
}

function listFaultConditionsForMailAlert(
  owners: readonly NotifyOwner[],
  constraints: PlacementContext['constraints'],
): string[] {
  return [...new Set(owners.map(({ group }) => group))].flatMap(({ id, addresses }) =>
    constraints.flatMap((rule) =>
      rule.resource === id && rule.kind === 'rule' && rule.score === '-INFINITY' && rule.node === undefined
        ? [addresses[0]?.id ?? '', rule.attribute, rule.operation, rule.value]
        : [],
    ),
  );
}

/** Returns every `smtp_alert` line of a node, whether it turns mail on or off. */
function findSmtpAlertLines(configuration: NodeConfiguration): BoundDirective[] {
  const { instances, syncGroups } = configuration;
  return [
    ...findGlobalDefsLines(configuration, 'smtp_alert', 'smtp_alert_vrrp'),
    ...[...instances, ...syncGroups].flatMap(({ directive }) => findLinesByKeyword(directive, 'smtp_alert')),
  ];
}

/** Returns the instances and sync groups that have smtp_alert turned on, by their own line or by global_defs. */
function listInstancesAndGroupsThatSendMail({ instances, syncGroups }: NodeConfiguration) {
  return [...instances, ...syncGroups].filter(({ smtpAlert }) => smtpAlert.value);
}

const recipientWorkaround =
  'In notification_email, write one address per line and leave out the name. ' +
  'Or use an address of plain ASCII letters that forwards to this one. Then translate again.';

const noGroup = {
  fate: 'manual',
  reason:
    'The alert recognises a failover by the VIPs. This instance or sync group has no VIP of its own, so no mail is sent about it.',
  ...needNoActionUnless('you want these mails. In that case, let your monitoring report the failovers.'),
} as const;
const noRecipient = {
  fate: 'manual',
  reason:
    'This node sends no mail, because none of its recipients is a plain address that the alert can use.',
  wayOut:
    'Write only plain addresses in notification_email, or use an address of plain ASCII letters that forwards to the recipients. Then translate again.',
} as const;

/**
 * Records for the migration report how the mail settings of one node were translated. It is called only for a node on
 * which Keepalived sent mail.
 * @param blocksWithMail The vrrp_instance and vrrp_sync_group blocks about which Pacemaker will send mail.
 */
function recordHowMailSettingsWereTranslated(
  configuration: NodeConfiguration,
  { lost }: MailAcrossNodes,
  blocksWithMail: ReadonlySet<BoundDirective>,
): RuleOutcome[] {
  const { instances, syncGroups } = configuration;
  const linesWithoutMail = new Set(
    [...instances, ...syncGroups]
      .filter(({ directive }) => !blocksWithMail.has(directive))
      .flatMap(({ directive }) => findLinesByKeyword(directive, 'smtp_alert')),
  );
  const recipients = listMailRecipients(configuration);
  const noMailOutcome = !listInstancesAndGroupsThatSendMail(configuration).some(({ directive }) =>
    blocksWithMail.has(directive),
  )
    ? noGroup
    : recipients.some(({ problem }) => problem === undefined)
      ? undefined
      : noRecipient;
  const mailOutcome = {
    fate: 'approximate',
    reason:
      'The Pacemaker alert “mail” sends one mail per recipient from the node where the resource group ' +
      'starts (MASTER) or stops (BACKUP, FAULT, Stopping). It sends no mail about BACKUP when a node ' +
      'starts, or about FAULT on a node where the group is not active.',
    ...getMigrationAdviceForKeyword(['vrrp_instance', 'smtp_alert']),
  } as const;
  return [
    ...findSmtpAlertLines(configuration).flatMap((line) =>
      isBooleanSettingOn(line)
        ? recordHowLinesAreTranslated(
            [line],
            noMailOutcome ?? (linesWithoutMail.has(line) ? noGroup : mailOutcome),
          )
        : markDisabledSmtpAlertAsNotNeeded(line),
    ),
    ...findGlobalMailSettingLines(configuration, 'router_id').flatMap((line) =>
      recordHowLinesAreTranslated(
        [line],
        noMailOutcome ?? describeHowMailSettingWasTranslated(line, recipients, lost),
      ),
    ),
  ];
}

const markDisabledSmtpAlertAsNotNeeded = (line: BoundDirective) =>
  explainLinesInReport([line], 'not-needed', 'This line turns mail off, and the cluster sends none either.');

function describeHowMailSettingWasTranslated(
  line: BoundDirective,
  recipients: readonly MailRecipient[],
  lost: readonly BoundDirective[],
): FateInWords {
  const lineRecipients = recipients.filter(({ from }) => from === line || line.children.includes(from));
  const unusableRecipients = lineRecipients.filter(({ problem }) => problem !== undefined);
  const named = unusableRecipients.map(({ address }) => address).join(', ');
  if (unusableRecipients.length > 0) {
    const isAlone = line.children.length === 0;
    const why = [...new Set(unusableRecipients.map(({ problem }) => problem))].join(', ');
    const reason = isAlone
      ? `The alert “mail” sends no mail to ${named}: ${why}.`
      : `The alert “mail” sends mail to the other recipients, but not to ${named}.`;
    return { fate: isAlone ? 'manual' : 'approximate', reason, wayOut: recipientWorkaround };
  }
  if (lost.includes(line))
    return {
      fate: 'approximate',
      reason:
        'This setting differs between the nodes, and the alert “mail” cannot identify this node because ' +
        'its name is assumed. The alert uses the setting of another node, or the node name as router_id.',
      wayOut: 'Give the node name together with its file, as in `lb1=lb1.conf`, and translate again.',
    };
  return {
    fate: 'equivalent',
    reason: 'The alert “mail” uses this setting, and each node keeps its own value. See smtp_alert.',
  };
}

/** Marks the mail settings of a node as not needed. Used for a node on which no instance sends mail. */
function markMailSettingsNotNeeded(configuration: NodeConfiguration): RuleOutcome[] {
  const hasVirtualServers = configuration.directives.some(({ keywords }) => keywords[0] === 'virtual_server');
  const rest = hasVirtualServers
    ? ' If Keepalived stays as the health checker of the real servers, it still uses these settings for mail about them.'
    : '';
  const smtpAlertLines = findSmtpAlertLines(configuration);
  const reason =
    listInstancesAndGroupsThatSendMail(configuration).length > 0
      ? 'Keepalived sent no mail about the VIPs, because notification_email has no recipient.'
      : smtpAlertLines.some(isBooleanSettingOn)
        ? 'Every instance has smtp_alert off, so Keepalived sent no mail about the VIPs.'
        : 'No instance has smtp_alert, so Keepalived sent no mail about the VIPs.';
  return [
    ...explainLinesInReport(findGlobalMailSettingLines(configuration), 'not-needed', `${reason}${rest}`),
    ...smtpAlertLines.flatMap((line) =>
      isBooleanSettingOn(line)
        ? explainLinesInReport([line], 'not-needed', reason)
        : markDisabledSmtpAlertAsNotNeeded(line),
    ),
  ];
}

function isBooleanSettingOn(line: BoundDirective): boolean {
  const result = readBoolean(line);
  return 'value' in result && result.value;
}

function reportInstancesThatStopSendingMail(
  configuration: NodeConfiguration,
  blocksWithMail: ReadonlySet<BoundDirective>,
): Diagnostic[] {
  return listInstancesAndGroupsThatSendMail(configuration)
    .filter(({ directive }) => !blocksWithMail.has(directive))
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

function reportLostMailSetting({ directive }: BoundDirective): Diagnostic {
  return report(pacemakerFindings.mailDiffersUnnamed, {
    summary: `'${directive.words[0].value}' of this node is not kept`,
    detail: 'The alert cannot identify this node, because its name is assumed.',
    at: directive.span,
    help: 'give the node name together with its file: NAME=FILE',
  });
}

function reportUnusableRecipient({ address, from, problem }: MailRecipient): Diagnostic {
  return report(pacemakerFindings.recipientCannotBeKept, {
    summary: `'${address}' gets no mail`,
    detail: `The alert cannot use this recipient: ${problem}.`,
    at: from.directive.span,
    help: 'write one plain address per line, or use an address of plain ASCII letters that forwards to this one',
  });
}
