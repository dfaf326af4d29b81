// What the rounds of all forms share: the log of the steps, and the parts of the closing steps.
import { printLine } from '../prove/watch.ts';
import type { Target } from './event.ts';
import type { Pair } from './pair.ts';

/** The steps after the events. The first rollback finds the VIPs on another node than the next migration does. */
export const closingSteps = ['rollback-after-failover', 'migrate', 'rollback-with-late-keepalived'];

export function parseEventStep<Event>(
  step: string,
  events: Readonly<Record<string, Event>>,
): [Event, Target] {
  const [, name = '', target] = /^(.*):(active|other|both)$/.exec(step) ?? [];
  const event = events[name];
  if (!event) throw new Error(`There is no step ${step}. An example is reboot:active.`);
  return [event, target as Target];
}

export const delayKeepalived = (pair: Pair): Promise<void> =>
  pair.runOnAll(`printf '[Service]\\nExecStartPre=/bin/sleep 6\\n' |
    install -D -m 644 /dev/stdin /etc/systemd/system/keepalived.service.d/late.conf; systemctl daemon-reload`);

/** A state file that stays would make the next migration take its resource for running. */
export async function listLeftStateFiles({ cluster, nodes }: Pair): Promise<string[]> {
  const faults: string[] = [];
  for (const node of nodes) {
    const files = await cluster.run(node, 'find /run/resource-agents -type f | xargs -r');
    if (files) faults.push(`the rollback has left state files on ${node}: ${files}`);
  }
  return faults;
}

async function printJournals(pairs: readonly Pair[], sinceMs: number): Promise<void> {
  const command = `journalctl -o short-precise --since @${Math.floor(sinceMs / 1000)}; crm_mon -1Arf`;
  for (const { cluster, nodes } of pairs)
    for (const node of nodes)
      printLine((await cluster.tryRun(node, command)).stdout.replace(/^/gm, '    | '));
}

/** Plays each step, and returns all faults. After a fault, it prints the journals of the nodes. */
export async function playSteps(
  steps: readonly string[],
  pairs: readonly Pair[],
  playStep: (step: string) => Promise<string[]>,
): Promise<string[]> {
  const found: string[] = [];
  for (const step of steps) {
    const sinceMs = Date.now();
    printLine(`== ${step}`);
    const faults = await playStep(step).catch(async (error) => {
      await printJournals(pairs, sinceMs);
      throw error;
    });
    for (const fault of faults) printLine(`NOT OK  ${fault}`);
    if (faults.length > 0) await printJournals(pairs, sinceMs);
    else printLine(`ok      after ${Math.round((Date.now() - sinceMs) / 1000)} s`);
    found.push(...faults.map((fault) => `${step}: ${fault}`));
  }
  return found;
}
