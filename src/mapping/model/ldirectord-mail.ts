import type { VirtualServer } from '../../keepalived/lvs/virtual-server.ts';
import type { NodeConfiguration } from '../../keepalived/node-configuration.ts';
import { type BoundDirective, getKeywordArguments } from '../../keepalived/words/bound-directive.ts';
import { findGlobalDefsLines } from '../contribution.ts';

/** A mail setting of keepalived.conf that ldirectord.cf cannot express. */
export interface LostMailSetting {
  readonly directive: BoundDirective;
  /** What ldirectord does instead, as a sentence without a full stop. */
  readonly what: string;
  /** What the user can do, as a sentence without a capital letter and a full stop. */
  readonly remedy: string;
}

/** How ldirectord sends the mail that Keepalived sent about the real servers of one node. */
export interface LdirectordMail {
  /** The lines for the top of ldirectord.cf. */
  readonly global: readonly string[];
  /** The settings for each virtual server that sends mail. There are none if ldirectord cannot send any mail. */
  readonly section: Readonly<Record<string, string>>;
  /** The lines of keepalived.conf that ldirectord uses as they are. */
  readonly carried: readonly BoundDirective[];
  readonly lost: readonly LostMailSetting[];
}

const noMail: LdirectordMail = { global: [], section: {}, carried: [], lost: [] };

const listWords = ({ directive }: BoundDirective) => directive.words.map(({ value }) => value);
const isUsableRecipient = (address: string) => /^[^\s"#,]+$/.test(address);

/**
 * Translates the mail settings of global_defs for ldirectord. Its key `smtp` takes only a host name or an IPv4 address,
 * and ldirectord always connects to port 25 (see its source code in resource-agents 4.12).
 */
export function translateMailForLdirectord(
  configuration: Pick<NodeConfiguration, 'directives'> & {
    readonly virtualServers: readonly VirtualServer[];
  },
): LdirectordMail {
  const findLastLine = (keyword: string) => findGlobalDefsLines(configuration, keyword).at(-1);
  const lists = findGlobalDefsLines(configuration, 'notification_email');
  const entries = lists.flatMap(({ children }) => children);
  const server = findLastLine('smtp_server');
  const hasAlerts = configuration.virtualServers.some((virtual) =>
    [virtual, ...virtual.realServers].some(({ smtpAlert }) => smtpAlert),
  );
  if (!server || entries.length === 0 || !hasAlerts) return noMail;
  const [host = '', port = '25'] = getKeywordArguments(server);
  if (!/^[0-9A-Za-z._+-]+$/.test(host)) {
    const what =
      'ldirectord sends no mail about real servers, because it cannot use this address of the mail server';
    const remedy = 'write the host name or the IPv4 address of the mail server, and translate again';
    return { ...noMail, lost: [{ directive: server, what, remedy }] };
  }
  const recipients = entries.flatMap(listWords).filter(isUsableRecipient);
  const sender = findLastLine('notification_email_from');
  const [from = ''] = sender ? getKeywordArguments(sender) : [];
  const hasUsableSender = /^[^\s"#]+$/.test(from);
  const heloName = findLastLine('smtp_helo_name');
  const lost: LostMailSetting[] = [
    ...entries
      .filter((entry) => !listWords(entry).every(isUsableRecipient))
      .map((directive) => ({
        directive,
        what: 'ldirectord sends no mail to this recipient, because it is not a plain address',
        remedy: 'write one plain address per line, and translate again',
      })),
    ...(Number(port) === 25 ? [] : [{ directive: server, ...lossTexts.serverOnOtherPort }]),
    ...(sender && !hasUsableSender ? [{ directive: sender, ...lossTexts.unusableSender }] : []),
    ...(heloName ? [{ directive: heloName, ...lossTexts.heloName }] : []),
  ];
  if (recipients.length === 0) return { ...noMail, lost };
  return {
    global: hasUsableSender ? [`emailalertfrom=${from}`] : [],
    section: { emailalert: `"${recipients.join(', ')}"`, smtp: host },
    carried: [...lists, ...entries, server, ...(sender ? [sender] : [])].filter(
      (line) => !lost.some(({ directive }) => directive === line),
    ),
    lost,
  };
}

const lossTexts = {
  serverOnOtherPort: {
    what: 'ldirectord sends mail about real servers to port 25 of the mail server, not to this port',
    remedy: 'let the mail server accept mail on port 25 too, or name a relay that does',
  },
  unusableSender: {
    what: 'ldirectord sends mail about real servers from root at the host name of the node, because this sender is not a plain address',
    remedy: 'write a plain address, and translate again',
  },
  heloName: {
    what: 'ldirectord does not use this name when it greets the mail server',
    remedy: 'if the mail server checks that name, let it accept the nodes by their addresses',
  },
};
