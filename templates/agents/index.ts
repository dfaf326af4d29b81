import fifo from './fifo?raw';
import ipRoute from './ip-route?raw';
import mail from './mail?raw';
import noAccept from './no-accept?raw';
import notify from './notify?raw';
import announce from './parts/announce.py?raw';
import announcement from './parts/announcement.sh?raw';
import asShown from './parts/as-shown.py?raw';
import checkKinds from './parts/check-kinds.sh?raw';
import checkResult from './parts/check-result.sh?raw';
import childProcess from './parts/child-process.sh?raw';
import locationRule from './parts/location-rule.sh?raw';
import nodeAttribute from './parts/node-attribute.sh?raw';
import nodeWordLists from './parts/node-word-lists.sh?raw';
import ocfAgent from './parts/ocf-agent.sh?raw';
import routingEntry from './parts/routing-entry.sh?raw';
import watcherClient from './parts/watcher-client.sh?raw';
import wordLists from './parts/word-lists.sh?raw';
import preemptDelay from './preempt-delay?raw';
import promoteSecondaries from './promote-secondaries?raw';
import rule from './rule?raw';
import track from './track?raw';
import vip from './vip?raw';
import vmac from './vmac?raw';
import watcher from './watcher.py?raw';

/** The shell code that several agents share, keyed by the name in their lines `. parts/NAME.sh`. */
const parts: Readonly<Record<string, string>> = {
  announcement,
  'location-rule': locationRule,
  'check-kinds': checkKinds,
  'check-result': checkResult,
  'child-process': childProcess,
  'routing-entry': routingEntry,
  'node-attribute': nodeAttribute,
  'ocf-agent': ocfAgent,
  'node-word-lists': nodeWordLists,
  'watcher-client': watcherClient,
  'word-lists': wordLists,
};

/** The small Python programs that agents embed, keyed by the name in `$(cat parts/NAME.py)`. */
const programs: Readonly<Record<string, string>> = { announce, 'as-shown': asShown };

/** Replaces each reference to a part with its text, because an agent is installed as a single file. */
function inlineParts(text: string): string {
  return text
    .replace(/^\. parts\/(.+)\.sh\n\n?/gm, (_, name) => `${parts[name]}\n`)
    .replace(/\$\(cat parts\/(.+)\.py\)/g, (_, name) => `'\n${programs[name]?.replaceAll("'", "'\\''")}'`);
}

/** A further name of an agent, which lies beside it: clusters of earlier releases have resources with it. */
function sameAs(name: string): string {
  return `#!/bin/sh\n#\n# The agent ocf:kp2pcm:${name} by another name.\n\n. "\${0%/*}/${name}"\n`;
}

/**
 * Returns the agent that an alias loads and that must be installed with it, or undefined if the agent is not an alias.
 */
export function agentBehind(name: AgentName): AgentName | undefined {
  return /^\. "\$\{0%\/\*\}\/([\w-]+)"/m.exec(agentText[name])?.[1] as AgentName | undefined;
}

/** The text of each file that a migration can install: the agents `ocf:kp2pcm:NAME`, the mail alert and the watcher. */
export const agentText = {
  vip: inlineParts(vip),
  address: sameAs('vip'),
  addresses: sameAs('vip'),
  fifo: inlineParts(fifo),
  mail: inlineParts(mail),
  'no-accept': inlineParts(noAccept),
  notify: inlineParts(notify),
  'preempt-delay': inlineParts(preemptDelay),
  'promote-secondaries': inlineParts(promoteSecondaries),
  'ip-route': inlineParts(ipRoute),
  rule: inlineParts(rule),
  track: inlineParts(track),
  'track-file': sameAs('track'),
  'track-process': sameAs('track'),
  vmac: inlineParts(vmac),
  'watcher.py': watcher,
} as const;

export type AgentName = Exclude<keyof typeof agentText, 'mail' | 'watcher.py'>;

/** Returns the path at which Pacemaker expects the agent `ocf:kp2pcm:NAME`. */
export function agentPath(name: AgentName): string {
  return `/usr/lib/ocf/resource.d/kp2pcm/${name}`;
}

/** The path of the watcher, which passes kernel events to the agents. They start it only if this file exists. */
export const watcherPath = '/usr/lib/ocf/resource.d/kp2pcm/watcher.py';

/** The mail alert is installed beside Pacemaker's sample alerts, where the user hacluster can run it. */
export const mailAlertPath = '/usr/share/pacemaker/alerts/kp2pcm-mail';
