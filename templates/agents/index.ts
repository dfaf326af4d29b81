import fifo from './fifo?raw';
import ipRoute from './ip-route?raw';
import mail from './mail?raw';
import noAccept from './no-accept?raw';
import notify from './notify?raw';
import announce from './parts/announce.py?raw';
import announcement from './parts/announcement.sh?raw';
import asShown from './parts/as-shown.py?raw';
import attributeRule from './parts/attribute-rule.sh?raw';
import checkKinds from './parts/check-kinds.sh?raw';
import checkResult from './parts/check-result.sh?raw';
import childProcess from './parts/child-process.sh?raw';
import ipEntry from './parts/ip-entry.sh?raw';
import nodeAttribute from './parts/node-attribute.sh?raw';
import ocfAgent from './parts/ocf-agent.sh?raw';
import ownWords from './parts/own-words.sh?raw';
import watcherClient from './parts/watcher-client.sh?raw';
import words from './parts/words.sh?raw';
import preemptDelay from './preempt-delay?raw';
import promoteSecondaries from './promote-secondaries?raw';
import rule from './rule?raw';
import track from './track?raw';
import vip from './vip?raw';
import vmac from './vmac?raw';
import watcher from './watcher.py?raw';

/** What several agents have in common, by the name in their lines `. parts/NAME.sh`. */
const parts: Readonly<Record<string, string>> = {
  announcement,
  'attribute-rule': attributeRule,
  'check-kinds': checkKinds,
  'check-result': checkResult,
  'child-process': childProcess,
  'ip-entry': ipEntry,
  'node-attribute': nodeAttribute,
  'ocf-agent': ocfAgent,
  'own-words': ownWords,
  'watcher-client': watcherClient,
  words,
};

/** Small programs in Python, by the name in `$(cat parts/NAME.py)`. */
const programs: Readonly<Record<string, string>> = { announce, 'as-shown': asShown };

/** An agent is installed as one file. */
function withParts(text: string): string {
  return text
    .replace(/^\. parts\/(.+)\.sh\n\n?/gm, (_, name) => `${parts[name]}\n`)
    .replace(/\$\(cat parts\/(.+)\.py\)/g, (_, name) => `'\n${programs[name]?.replaceAll("'", "'\\''")}'`);
}

/** A further name of an agent, which lies beside it: clusters of earlier releases have resources with it. */
function sameAs(name: string): string {
  return `#!/bin/sh\n#\n# The agent ocf:kp2pcm:${name} by another name.\n\n. "\${0%/*}/${name}"\n`;
}

/** The agent that an installed one needs beside it. */
export function agentBehind(name: AgentName): AgentName | undefined {
  return /^\. "\$\{0%\/\*\}\/([\w-]+)"/m.exec(agentText[name])?.[1] as AgentName | undefined;
}

/** The agents `ocf:kp2pcm:NAME` that a migration installs, the alert `mail` and the watcher; each becomes the content of a file of the plan. */
export const agentText = {
  vip: withParts(vip),
  address: sameAs('vip'),
  addresses: sameAs('vip'),
  fifo: withParts(fifo),
  mail: withParts(mail),
  'no-accept': withParts(noAccept),
  notify: withParts(notify),
  'preempt-delay': withParts(preemptDelay),
  'promote-secondaries': withParts(promoteSecondaries),
  'ip-route': withParts(ipRoute),
  rule: withParts(rule),
  track: withParts(track),
  'track-file': sameAs('track'),
  'track-process': sameAs('track'),
  vmac: withParts(vmac),
  'watcher.py': watcher,
} as const;

export type AgentName = Exclude<keyof typeof agentText, 'mail' | 'watcher.py'>;

/** Where Pacemaker looks for `ocf:kp2pcm:NAME`. */
export function agentPath(name: AgentName): string {
  return `/usr/lib/ocf/resource.d/kp2pcm/${name}`;
}

/** The program that passes the kernel's events to the agents. They start it only if it is installed beside them. */
export const watcherPath = '/usr/lib/ocf/resource.d/kp2pcm/watcher.py';

/** Beside the samples of Pacemaker's own alerts; hacluster must be able to run it. */
export const mailAlertPath = '/usr/share/pacemaker/alerts/kp2pcm-mail';
