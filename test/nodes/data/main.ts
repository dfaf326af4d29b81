// Usage, as root: npm run prove:data -- redis|postgresql|drbd [--without-keepalived|--only-keepalived] [--keep]
// Migrates an example of the manual while two clients write, and prints the failed and lost writes of each event.
import { DataPair } from './data-pair.ts';
import { postgresql, redis } from './databases.ts';
import { nfsOnDrbd } from './drbd.ts';
import { playEventsUnderKeepalived } from './keepalived-events.ts';
import { playEventsUnderPacemaker, refuseUnpreparedPair } from './pacemaker-events.ts';
import type { Product } from './product.ts';

const products: Readonly<Record<string, Product>> = { redis, postgresql, drbd: nfsOnDrbd };
const [name = '', ...options] = process.argv.slice(2);
const product = products[name];
if (!product) throw new Error(`Name one of: ${Object.keys(products).join(', ')}`);

const pair = new DataPair(product, await product.bootNodes(process.env['KP2PCM_CLUSTER'] ?? 'data'));
const beganMs = Date.now();
pair.onOutcome = ({ event, acknowledged, failed, lost, pauseS }) => {
  const counts = `${acknowledged} acknowledged, ${failed} failed, ${lost} lost, longest pause ${pauseS} s`;
  process.stdout.write(`${Math.round((Date.now() - beganMs) / 1000)} s  ${event}: ${counts}\n`);
};
try {
  await pair.setUp();
  if (!options.includes('--without-keepalived')) await playEventsUnderKeepalived(pair);
  if (!options.includes('--only-keepalived')) {
    await refuseUnpreparedPair(pair);
    await playEventsUnderPacemaker(pair);
  }
} catch (error) {
  if (!options.includes('--keep')) throw error;
  // The nodes stay up for `npm run cluster:exec`.
  console.error(error);
  await pair.nodes.network.keepRunning();
  process.exit(1);
} finally {
  await pair.destroy();
}
