import { setImmediate } from 'node:timers/promises';

const terminatingSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Runs a function to its end. A signal that would terminate the process meanwhile takes effect afterwards. */
export async function runWithSignalsDeferred<T>(action: () => T): Promise<T> {
  let received: NodeJS.Signals | undefined;
  const recordSignal = (signal: NodeJS.Signals) => {
    received ??= signal;
  };
  for (const signal of terminatingSignals) process.on(signal, recordSignal);
  try {
    return action();
  } finally {
    // Node delivers signals when its event loop polls. Two turns of the loop always have a poll between them.
    await setImmediate();
    await setImmediate();
    for (const signal of terminatingSignals) process.off(signal, recordSignal);
    if (received) process.kill(process.pid, received);
  }
}
