import type { VirtualServer } from '../../../keepalived/lvs/settle-virtual-server.ts';
import type { NotifyScript } from '../../../keepalived/node-configuration.ts';
import { quoteText } from '../../../shell/quote-text.ts';
import { isMark, protocolOf, type Served, serverName, servicesOf } from './services.ts';

export const checkScriptPath = '/usr/local/lib/kp2pcm/ldirectord-check';
export const quorumScriptPath = '/usr/local/lib/kp2pcm/ldirectord-quorum';

/** A command, whom it is run as, and for which words of ldirectord. */
type Case = readonly [words: string, command: Pick<NotifyScript, 'argv' | 'user'> | undefined];

/**
 * The script that ldirectord calls for MISC_CHECK, with the service, its port, the server and its port: it has one
 * command for all servers of a service, where Keepalived has one for each. Undefined without such a check.
 */
export function checkScript(servers: readonly VirtualServer[]): string | undefined {
  const cases = servers.flatMap((server) =>
    server.realServers.flatMap(({ address, port, checkers }) => {
      const check = checkers.find((checker) => checker.kind === 'MISC_CHECK');
      return servicesOf(server).map((service): Case => {
        // For a mark it passes the port 0.
        const name = isMark(service) ? `${service}:0` : service;
        return [`${name} ${serverName(address, port)}`, check];
      });
    }),
  );
  const head = '# Calls for each server the command of its MISC_CHECK: SERVICE PORT SERVER PORT.';
  return scriptOf(head, '"$1:$2 $3:$4"', cases, 'exit 1');
}

/**
 * The script that ldirectord calls as `start` when a service has lost its last server and as `stop` when it has one again:
 * what quorum_down and quorum_up ran. It gives that an address and a port, and no mark. Undefined without these.
 */
export function quorumScript(served: readonly Served[]): string | undefined {
  const cases = served.flatMap(({ server, services }) =>
    services
      .filter((service) => !isMark(service))
      .map((service) => `${service} ${protocolOf(server, service)}`)
      .flatMap((words): Case[] => [
        [`start ${words}`, server.quorumDown],
        [`stop ${words}`, server.quorumUp],
      ]),
  );
  const head =
    '# Calls quorum_down (start) or quorum_up (stop) of a service: start|stop SERVICE:PORT PROTOCOL.';
  return scriptOf(head, '"$1 $2 $3"', cases, 'exit 0');
}

function scriptOf(
  head: string,
  subject: string,
  cases: readonly Case[],
  otherwise: string,
): string | undefined {
  const commands = new Map<string, string>();
  for (const [words, command] of cases)
    if (command && !commands.has(words)) commands.set(words, commandLine(command));
  if (commands.size === 0) return undefined;
  const lines = [...commands].flatMap(([words, command]) => [
    `  ${quoteText(words)})`,
    `    exec ${command}`,
    '    ;;',
  ]);
  return ['#!/bin/bash', head, `case ${subject} in`, ...lines, 'esac', otherwise, ''].join('\n');
}

/** As the user of the check; without one ldirectord's, which is root. */
function commandLine({ argv, user }: NonNullable<Case[1]>): string {
  const words = argv.map(quoteText).join(' ');
  if (!user || user.user === 'root') return words;
  const group = user.group === undefined ? '' : ` -g ${quoteText(user.group)}`;
  return `runuser -u ${quoteText(user.user)}${group} -- ${words}`;
}
