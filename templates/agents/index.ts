import earlierNotify from './earlier-releases/notify.sh?raw';
import oldWatcher from './earlier-releases/old-watcher.sh?raw';
import earlierTrack from './earlier-releases/track.sh?raw';
import earlierTrackScript from './earlier-releases/track-script.sh?raw';
import earlierVip from './earlier-releases/vip.sh?raw';
import fifo from './fifo?raw';
import ipRoute from './ip-route?raw';
import localErrors from './local-errors?raw';
import mail from './mail?raw';
import noAccept from './no-accept?raw';
import notify from './notify?raw';
import announce from './parts/announce.py?raw';
import announcement from './parts/announcement.sh?raw';
import asShown from './parts/as-shown.py?raw';
import backgroundScript from './parts/background-script.sh?raw';
import checkActions from './parts/check-actions.sh?raw';
import checkKinds from './parts/check-kinds.sh?raw';
import checkResult from './parts/check-result.sh?raw';
import checkScript from './parts/check-script.sh?raw';
import childProcess from './parts/child-process.sh?raw';
import databaseServer from './parts/database-server.sh?raw';
import databaseWrapper from './parts/database-wrapper.sh?raw';
import deletedLinks from './parts/deleted-links.sh?raw';
import locationRule from './parts/location-rule.sh?raw';
import nodeAttribute from './parts/node-attribute.sh?raw';
import nodeWordLists from './parts/node-word-lists.sh?raw';
import notifyRelease from './parts/notify-release.sh?raw';
import ocfAgent from './parts/ocf-agent.sh?raw';
import ocfBasics from './parts/ocf-basics.sh?raw';
import refusingPrimary from './parts/refusing-primary.sh?raw';
import retryInPlace from './parts/retry-in-place.sh?raw';
import routingEntry from './parts/routing-entry.sh?raw';
import watcherClient from './parts/watcher-client.sh?raw';
import wordLists from './parts/word-lists.sh?raw';
import pgsqlms from './pgsqlms?raw';
import preemptDelay from './preempt-delay?raw';
import promoteSecondaries from './promote-secondaries?raw';
import redis from './redis?raw';
import replicaGuard from './replica-guard?raw';
import retry from './retry?raw';
import rule from './rule?raw';
import track from './track?raw';
import trackScript from './track-script?raw';
import vip from './vip?raw';
import vmac from './vmac?raw';
import watcher from './watcher.py?raw';

/** The shell code that several agents share. The key NAME stands for the file `parts/NAME.sh`. */
const sharedShellFiles: Readonly<Record<string, string>> = {
  announcement,
  'location-rule': locationRule,
  'background-script': backgroundScript,
  'check-actions': checkActions,
  'check-script': checkScript,
  'check-kinds': checkKinds,
  'check-result': checkResult,
  'child-process': childProcess,
  'database-server': databaseServer,
  'database-wrapper': databaseWrapper,
  'deleted-links': deletedLinks,
  'refusing-primary': refusingPrimary,
  'retry-in-place': retryInPlace,
  'routing-entry': routingEntry,
  'node-attribute': nodeAttribute,
  'notify-release': notifyRelease,
  'ocf-agent': ocfAgent,
  'ocf-basics': ocfBasics,
  'node-word-lists': nodeWordLists,
  'watcher-client': watcherClient,
  'word-lists': wordLists,
};

/**
 * The shell code that keeps clusters of earlier kp2pcm releases working. The key NAME stands for the file
 * `earlier-releases/NAME.sh`.
 */
const compatibilityShellFiles: Readonly<Record<string, string>> = {
  notify: earlierNotify,
  'old-watcher': oldWatcher,
  track: earlierTrack,
  'track-script': earlierTrackScript,
  vip: earlierVip,
};

/** The small Python programs that are embedded in agents. The key NAME stands for the file `parts/NAME.py`. */
const embeddedPythonPrograms: Readonly<Record<string, string>> = { announce, 'as-shown': asShown };

/**
 * Replaces each line such as `. parts/NAME.sh` with that file's text, because an agent is installed as a single file.
 */
function inlineSourcedFiles(text: string): string {
  return text
    .replace(/^\. parts\/(.+)\.sh\n\n?/gm, (_, name) => inlineSourcedFiles(`${sharedShellFiles[name]}\n`))
    .replace(/^\. earlier-releases\/(.+)\.sh\n\n?/gm, (_, name) => `${compatibilityShellFiles[name]}\n`)
    .replace(
      /\$\(cat parts\/(.+)\.py\)/g,
      (_, name) => `'\n${embeddedPythonPrograms[name]?.replaceAll("'", "'\\''")}'`,
    );
}

/** Returns a shell script that makes `targetAgent` available under a second name, by sourcing that agent's file. */
function createWrapperForAgent(targetAgent: string): string {
  return `#!/bin/sh\n#\n# This file is an alias of the agent ocf:kp2pcm:${targetAgent}.\n\n. "\${0%/*}/${targetAgent}"\n`;
}

/** `address` and `addresses` are old names of the agent `vip`. Clusters created by earlier releases still use them. */
const earlierAgentNames = {
  address: createWrapperForAgent('vip'),
  addresses: createWrapperForAgent('vip'),
} as const;

/**
 * Returns the real agent behind an alias, or undefined if the name is not an alias. For example, `track-file` is an
 * alias of `track`, and works only if `track` is installed too.
 */
export function findTargetOfAgentAlias(name: AgentName): AgentName | undefined {
  return /^\. "\$\{0%\/\*\}\/([\w-]+)"/m.exec(agentText[name])?.[1] as AgentName | undefined;
}

/** The agents that only run the distribution's agent of the same name. */
const wrappers = { exportfs: localErrors, Filesystem: localErrors, nginx: localErrors } as const;

/** The source code of kp2pcm's OCF agents, its mail alert agent and its watcher daemon, keyed by name. */
export const agentText = {
  vip: inlineSourcedFiles(vip),
  ...earlierAgentNames,
  ...wrappers,
  fifo: inlineSourcedFiles(fifo),
  mail: inlineSourcedFiles(mail),
  'no-accept': inlineSourcedFiles(noAccept),
  notify: inlineSourcedFiles(notify),
  pgsqlms: inlineSourcedFiles(pgsqlms),
  'preempt-delay': inlineSourcedFiles(preemptDelay),
  'promote-secondaries': inlineSourcedFiles(promoteSecondaries),
  'ip-route': inlineSourcedFiles(ipRoute),
  redis: inlineSourcedFiles(redis),
  'replica-guard': inlineSourcedFiles(replicaGuard),
  'retry-IPaddr2': inlineSourcedFiles(retry),
  'retry-Route': inlineSourcedFiles(retry),
  rule: inlineSourcedFiles(rule),
  track: inlineSourcedFiles(track),
  'track-file': createWrapperForAgent('track'),
  'track-process': createWrapperForAgent('track'),
  'track-script': inlineSourcedFiles(trackScript),
  vmac: inlineSourcedFiles(vmac),
  'watcher.py': watcher,
} as const;

export type AgentName = Exclude<keyof typeof agentText, 'mail' | 'watcher.py'>;

/** Returns the path at which Pacemaker expects the agent `ocf:kp2pcm:NAME`. */
export function getAgentInstallPath(name: AgentName): string {
  return `/usr/lib/ocf/resource.d/kp2pcm/${name}`;
}

/**
 * The path of kp2pcm's watcher daemon, which calls the OCF agents when a link changes or a VIP is deleted. The daemon
 * is optional: the agents start it only if this file exists.
 */
export const watcherPath = '/usr/lib/ocf/resource.d/kp2pcm/watcher.py';

/** The mail alert is installed beside Pacemaker's sample alerts, where the user hacluster can run it. */
export const mailAlertPath = '/usr/share/pacemaker/alerts/kp2pcm-mail';
