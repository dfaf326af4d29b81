import { getAgentFile, inlineSourcedFiles } from '../scripts/index.ts';

interface Agent {
  /** A short description, which the report and the migration scripts show. */
  readonly description: string;
  /** The file in this directory that has the code. By default, it has the name of the agent. */
  readonly file?: string;
  /** An alias has no code of its own. It sources this other agent, which must be installed too. */
  readonly aliasOf?: 'track';
}

const agentTable = {
  vip: { description: 'agent for VIPs that move without downtime or have options that IPaddr2 lacks' },
  exportfs: {
    description: 'wrapper that keeps an error of ocf:heartbeat:exportfs on one node, and checks the server',
  },
  Filesystem: {
    file: 'local-errors',
    description: 'wrapper that keeps an error of ocf:heartbeat:Filesystem on one node',
  },
  nginx: {
    file: 'local-errors',
    description: 'wrapper that keeps an error of ocf:heartbeat:nginx on one node',
  },
  pgsqlms: { description: 'wrapper that lets ocf:heartbeat:pgsqlms cope with overload and crashes' },
  redis: { description: 'wrapper that lets ocf:heartbeat:redis cope with overload and crashes' },
  fifo: { description: 'agent that creates the FIFOs for state changes' },
  neighbours: { description: 'agent that marks a node that is cut off from a network' },
  'no-accept': { description: 'agent that drops packets to the VIPs (no_accept)' },
  notify: { description: 'agent that runs the notify scripts' },
  'preempt-delay': { description: 'agent that marks a node while it waits for preempt_delay' },
  'promote-secondaries': { description: 'agent that sets the sysctl promote_secondaries' },
  'ip-route': { description: 'agent that adds routes with all options' },
  'replica-guard': { description: 'agent that records which copies of a database are current' },
  'retry-IPaddr2': {
    file: 'retry',
    description: 'wrapper that retries ocf:heartbeat:IPaddr2 without stopping the rest of its group',
  },
  'retry-Route': {
    file: 'retry',
    description: 'wrapper that retries ocf:heartbeat:Route without stopping the rest of its group',
  },
  rule: { description: 'agent that adds policy rules' },
  track: { description: 'agent that checks a link, a file or processes' },
  'track-script': { description: 'agent that runs a track script at each monitor operation' },
  'track-file': { aliasOf: 'track', description: 'variant of the track agent, for tracked files' },
  'track-process': { aliasOf: 'track', description: 'variant of the track agent, for tracked processes' },
  vmac: { description: 'agent for interfaces with a virtual MAC address' },
} satisfies Record<string, Agent>;

export type AgentName = keyof typeof agentTable;

/** kp2pcm's OCF agents. A new agent needs its file and a row in the table above. */
export const ownAgents: Readonly<Record<AgentName, Agent>> = agentTable;

function assembleAgent(name: string, { file = name, aliasOf }: Agent): string {
  return aliasOf
    ? `#!/bin/sh\n#\n# This file is an alias of the agent ocf:kp2pcm:${aliasOf}.\n\n. "\${0%/*}/${aliasOf}"\n`
    : inlineSourcedFiles(getAgentFile(file));
}

/** Returns the real agent behind an alias, or undefined if the name is not an alias. */
export function findTargetOfAgentAlias(name: AgentName): AgentName | undefined {
  return ownAgents[name].aliasOf;
}

/** The source code of kp2pcm's OCF agents, its mail alert agent, kp2pcm-standby and its watcher daemon, keyed by name. */
export const agentText = {
  ...Object.fromEntries(Object.entries(ownAgents).map(([name, agent]) => [name, assembleAgent(name, agent)])),
  mail: inlineSourcedFiles(getAgentFile('mail')),
  standby: inlineSourcedFiles(getAgentFile('standby')),
  'watcher.py': getAgentFile('watcher.py'),
} as Readonly<Record<AgentName | 'mail' | 'standby' | 'watcher.py', string>>;

/** The shell program that applies enable_script_security to a command that systemd runs. */
export const runIfSafeText: string = inlineSourcedFiles(getAgentFile('run-if-safe'));

/** The shell program that puts the stored secrets into a command that systemd runs. */
export const runWithSecretsText: string = inlineSourcedFiles(getAgentFile('run-with-secrets'));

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
