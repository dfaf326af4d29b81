import type { VirtualServer } from '../../../keepalived/lvs/settle-virtual-server.ts';
import { argumentOf, type BoundDirective } from '../../../keepalived/words/bound-directive.ts';
import { globalLines } from '../../contribution.ts';
import { checkScript, quorumScript } from './command-scripts.ts';
import { Losses } from './losses.ts';
import { servicesOnce } from './services.ts';
import { problemOf, virtualSections } from './virtual-section.ts';

export const ldirectordFilePath = '/etc/ha.d/ldirectord-kp2pcm.cf';

/**
 * The files with which ldirectord serves what a configuration's checkers served; with `losses`, what it does differently, and
 * `refused`, services that it cannot serve at all. `directives` are all of the node: its mail settings are among them.
 */
export function ldirectordFiles(servers: readonly VirtualServer[], directives: readonly BoundDirective[]) {
  const losses = new Losses();
  const refused = servers.flatMap((server) => {
    const what = problemOf(server);
    return what === undefined ? [] : [{ directive: server.directive, what }];
  });
  const mail = mailSettings(directives);
  const served = refused.length > 0 ? [] : servicesOnce(servers, losses);
  const sections = served.flatMap((virtual) => virtualSections(virtual, mail.section, losses));
  const checked = servers.filter(({ realServers }) =>
    realServers.every(({ checkers }) => checkers.some(({ kind }) => kind === 'MISC_CHECK')),
  );
  return {
    text: `${[[head, ...mail.global].join('\n'), ...sections].join('\n\n')}\n`,
    checkScript: checkScript(checked),
    quorumScript: quorumScript(served),
    losses: [...losses.found.values()],
    refused,
  };
}

/**
 * A process for each service, so that each has its own interval, and none waits for the servers of another. A node on standby
 * keeps its services, which the connections need when it returns; and a start does not add a failed server for a moment.
 */
const head = `# The services that Keepalived balanced, written by kp2pcm.
fork=yes
autoreload=no
cleanstop=no
readdquiescent=yes`;

/** What a virtual section, and the file's head, need to send mail as Keepalived did; nothing where it sent none. */
function mailSettings(directives: readonly BoundDirective[]) {
  const recipients = globalLines({ directives }, 'notification_email')
    .flatMap((list) => list.children)
    .flatMap(({ directive }) => directive.words.map(({ value }) => value))
    .filter((address) => /^[^\s"#,]+$/.test(address));
  const last = (keyword: string) =>
    globalLines({ directives }, keyword)
      .map((line) => argumentOf(line))
      .at(-1) ?? '';
  const smtp = last('smtp_server');
  if (recipients.length === 0 || !/^[0-9A-Za-z._+-]+$/.test(smtp)) return { global: [], section: {} };
  const from = last('notification_email_from');
  return {
    global: /^[^\s"#]+$/.test(from) ? [`emailalertfrom=${from}`] : [],
    section: { emailalert: `"${recipients.join(', ')}"`, smtp },
  };
}
