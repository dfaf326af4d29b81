// Usage, as root: npm run tool -- prove:data redis|postgresql|drbd [OPTION…]
// Migrates an example of the manual while two clients write, and prints the failed and lost writes of each event.
//   --without-keepalived, --only-keepalived   Plays one half of the usual list of events.
//   --seed N [--count 40]   Plays a random sequence instead.
//   --events A,B,…          Plays these events instead. sequence-events.ts describes them.
//   --server-faults         Plays an overload, a crash, a full disk and a lost link, under Keepalived and Pacemaker.
//   --watchdog              Plays the sequence with a watchdog and a quorum device, and without fencing devices.
//   --update                Updates a cluster of KP2PCM_RELEASE instead, and rolls it back.
//   --keep                  Leaves the nodes up after a failure.
//   --resume                Repairs those nodes and plays the sequence there. One of them must hold the VIP.
// KP2PCM_RELEASE=CHECKOUT uses the built command and the manual of another release.
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { findNamespaceNodes, saveLogs } from './data-nodes.ts';
import { DataPair } from './data-pair.ts';
import { postgresql, redis, withTwoLinks, withWatchdog } from './databases.ts';
import { nfsOnDrbd } from './drbd.ts';
import { playEventsUnderKeepalived, playServerFaultsUnderKeepalived } from './keepalived-events.ts';
import {
  migrate,
  playEventsUnderPacemaker,
  refuseUnpreparedPair,
  updateAndRollBack,
} from './pacemaker-events.ts';
import { playSequence } from './play-sequence.ts';
import type { Product } from './product.ts';
import { type EventName, generateSequence, parseSequence } from './sequence.ts';
import { describeCounts } from './write-counts.ts';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    'without-keepalived': { type: 'boolean' },
    'only-keepalived': { type: 'boolean' },
    seed: { type: 'string' },
    count: { type: 'string', default: '40' },
    events: { type: 'string' },
    'server-faults': { type: 'boolean' },
    watchdog: { type: 'boolean' },
    resume: { type: 'boolean' },
    update: { type: 'boolean' },
    keep: { type: 'boolean' },
  },
});

const measuredFaults = ['overload', 'crash', 'full-disk', 'lost-link'] as const;

function chooseSequence(): EventName[] | undefined {
  const { events, seed, count } = options;
  if (options['server-faults']) return measuredFaults.flatMap((fault) => [fault, 'repair' as const]);
  if (events !== undefined) return parseSequence(events);
  if (seed === undefined) return undefined;
  if (![seed, count].every((text) => /^[1-9]\d{0,8}$/.test(text)))
    throw new Error('--seed and --count take a number from 1 to 999999999');
  return generateSequence(Number(seed), Number(count));
}

const products: Readonly<Record<string, Product>> = { redis, postgresql, drbd: nfsOnDrbd };
const named = products[positionals[0] ?? ''];
if (!named) throw new Error(`Name one of: ${Object.keys(products).join(', ')}`);
const sequence = chooseSequence();
if (named === nfsOnDrbd && (options.watchdog || options.resume || options.seed || options['server-faults']))
  throw new Error('--watchdog, --resume, --seed and --server-faults need redis or postgresql');
if ((options.watchdog || options.resume) && !sequence)
  throw new Error('--watchdog and --resume need --seed or --events');
if (options.update && !process.env['KP2PCM_RELEASE']) throw new Error('--update needs KP2PCM_RELEASE');
const fenced = options.watchdog ? withWatchdog(named) : named;
// With one link, a lost link would be just another death.
const product = sequence?.includes('lost-link') ? withTwoLinks(fenced) : fenced;

// The time of day helps to find an event in the logs of the nodes.
const log = (text: string) => process.stdout.write(`${new Date().toISOString().slice(11, 19)}  ${text}\n`);
if (sequence) log(`--events ${sequence.join(',')}`);
const cluster = process.env['KP2PCM_CLUSTER'] ?? 'data';
const pair = new DataPair(
  product,
  options.resume ? findNamespaceNodes(cluster) : await product.bootNodes(cluster),
);
pair.onOutcome = (outcome) => log(`${outcome.event}: ${describeCounts(outcome)}`);
try {
  await (options.resume ? pair.resume() : pair.setUp());
  if (options['server-faults'] && !options['without-keepalived'])
    await playServerFaultsUnderKeepalived(pair, measuredFaults);
  if (sequence) {
    await (options.resume ? playSequence(pair, ['repair']) : migrate(pair));
    await playSequence(pair, sequence);
    log(`Passed: ${sequence.filter((event) => event !== 'repair').length} events`);
  } else if (options.update) {
    await updateAndRollBack(pair);
  } else {
    if (!options['without-keepalived']) await playEventsUnderKeepalived(pair);
    if (!options['only-keepalived']) {
      await refuseUnpreparedPair(pair);
      await playEventsUnderPacemaker(pair);
    }
  }
} catch (error) {
  log(`FAILED: ${error instanceof Error ? error.stack : error}`);
  process.exitCode = 1;
  const directory = mkdtempSync(join(tmpdir(), `kp2pcm-${cluster}-`));
  await saveLogs(pair.nodes, directory);
  log(`The logs of the nodes are in ${directory}.`);
  if (options.keep) {
    log(
      `The nodes stay up. With KP2PCM_CLUSTER=${cluster}, use npm run tool -- cluster:exec and cluster:down.`,
    );
    await pair.nodes.network.keepRunning();
    process.exit();
  }
} finally {
  await pair.destroy();
}
