// Usage, as root: npm run tool -- prove:data redis|postgresql|drbd [OPTION…]
// Migrates an example of the manual while two clients write, and prints the failed and lost writes of each event.
//   --without-keepalived, --only-keepalived   Plays one half of the usual list of events.
//   --seed N [--count 30]   Plays a random sequence instead.
//   --events A,B,…          Plays these events instead. sequence-events.ts describes them.
//   --cuts N                Plays N cuts of the network. Each must leave exactly one node on.
//   --server-faults         Plays an overload, a crash, a full disk, a lost link, a move and a death, under both systems.
//   --watchdog              Plays the sequence with a watchdog and a quorum device, and without fencing devices.
//   --quorum-device         Plays it with fencing devices and a quorum device. A death may then cost only 8 s.
//   --update                Updates a cluster of KP2PCM_RELEASE instead, and rolls it back.
//   --keep                  Leaves the nodes up.
//   --resume                Repairs those nodes and plays the sequence there. One of them must hold the VIP.
// KP2PCM_RELEASE=CHECKOUT uses the built command and the manual of another release.
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { findNamespaceNodes, saveLogs } from './data-nodes.ts';
import { DataPair } from './data-pair.ts';
import { ordinaryRedis, postgresql, withQuorumDevice, withTwoLinks, withWatchdog } from './databases.ts';
import { nfsOnDrbd } from './drbd.ts';
import { playEventsUnderKeepalived, playServerFaultsUnderKeepalived } from './keepalived-events.ts';
import {
  migrate,
  playEventsUnderPacemaker,
  refuseUnpreparedPair,
  updateAndRollBack,
} from './pacemaker-events.ts';
import { playSequence } from './play-sequence.ts';
import { prepareForFaults } from './postgresql-faults.ts';
import type { Product } from './product.ts';
import { generateSequence } from './random-sequence.ts';
import { type EventName, listCountedEvents, listCuts, parseSequence, suitsProduct } from './sequence.ts';
import { describeCounts } from './write-counts.ts';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    'without-keepalived': { type: 'boolean' },
    'only-keepalived': { type: 'boolean' },
    seed: { type: 'string' },
    count: { type: 'string', default: '30' },
    events: { type: 'string' },
    cuts: { type: 'string' },
    'quorum-device': { type: 'boolean' },
    'server-faults': { type: 'boolean' },
    watchdog: { type: 'boolean' },
    resume: { type: 'boolean' },
    update: { type: 'boolean' },
    keep: { type: 'boolean' },
  },
});

const measuredFaults = ['overload', 'crash', 'full-disk', 'lost-link'] as const;

const [name = ''] = positionals;

function parseNumber(text: string): number {
  if (!/^[1-9]\d{0,8}$/.test(text))
    throw new Error('--seed, --count and --cuts take a number from 1 to 999999999');
  return Number(text);
}

function chooseSequence(): EventName[] | undefined {
  const { events, cuts, seed, count } = options;
  if (options['server-faults'])
    return ([...measuredFaults, 'move', 'kill-primary'] as const).flatMap((event) => [
      event,
      'repair' as const,
    ]);
  if (events !== undefined) return parseSequence(events);
  if (cuts !== undefined) return listCuts(parseNumber(cuts));
  return seed === undefined ? undefined : generateSequence(name, parseNumber(seed), parseNumber(count));
}

const products: Readonly<Record<string, Product>> = { redis: ordinaryRedis, postgresql, drbd: nfsOnDrbd };
const named = products[name];
if (!named) throw new Error(`Name one of: ${Object.keys(products).join(', ')}`);
const sequence = chooseSequence();
const unsuitable = sequence?.find((event) => !suitsProduct(event, name));
if (unsuitable) throw new Error(`${unsuitable} is not an event of ${name}`);
for (const option of ['watchdog', 'quorum-device', 'resume', 'seed', 'cuts', 'server-faults'] as const)
  if (options[option] && named === nfsOnDrbd) throw new Error(`--${option} needs redis or postgresql`);
for (const option of ['watchdog', 'quorum-device', 'resume'] as const)
  if (options[option] && !sequence) throw new Error(`--${option} needs --seed, --events or --cuts`);
if (options.watchdog && options['quorum-device']) throw new Error('--watchdog has its own quorum device');
if (sequence?.includes('switch-restart') && !options['quorum-device'])
  throw new Error('switch-restart needs --quorum-device');
if (sequence?.includes('switch-reset') && !options.watchdog) throw new Error('switch-reset needs --watchdog');
if (options.update && !process.env['KP2PCM_RELEASE']) throw new Error('--update needs KP2PCM_RELEASE');
let product = prepareForFaults(named, sequence ?? []);
if (options.watchdog) product = withWatchdog(product);
if (options['quorum-device']) product = withQuorumDevice(product);
// With one link, a lost link would be just another death.
if (sequence?.includes('lost-link')) product = withTwoLinks(product);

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
    await (options.resume
      ? playSequence(pair, name === 'redis' ? ['repair', 'append-only'] : ['repair'])
      : migrate(pair));
    await playSequence(pair, sequence);
    log(`Passed: ${listCountedEvents(sequence).length} events`);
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
} finally {
  if (options.keep) {
    log(
      `The nodes stay up. With KP2PCM_CLUSTER=${cluster}, use npm run tool -- cluster:exec and cluster:down.`,
    );
    await pair.keepRunning();
    process.exit();
  }
  await pair.destroy();
}
