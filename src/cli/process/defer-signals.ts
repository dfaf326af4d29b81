import { setImmediate } from 'node:timers/promises';

const terminatingSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Holds back the first signal that would terminate the process. It takes effect when `release` is called. A second
 * signal takes effect at once.
 */
export function catchTerminatingSignal(): {
  readonly caught: Promise<NodeJS.Signals>;
  readonly release: () => void;
} {
  let received: NodeJS.Signals | undefined;
  let stopListening = (): void => {};
  const caught = new Promise<NodeJS.Signals>((resolve) => {
    const recordSignal = (signal: NodeJS.Signals): void => {
      received = signal;
      stopListening();
      resolve(signal);
    };
    for (const signal of terminatingSignals) process.on(signal, recordSignal);
    stopListening = () => {
      for (const signal of terminatingSignals) process.off(signal, recordSignal);
    };
  });
  const release = (): void => {
    stopListening();
    if (received) process.kill(process.pid, received);
  };
  return { caught, release };
}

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
