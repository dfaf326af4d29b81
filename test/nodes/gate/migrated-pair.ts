import { copyOutputToNode, requireExitStatus } from '../harness/bundle.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { type Form, listMachines } from './forms.ts';
import { Pair } from './pair.ts';
import { waitForCheckScript, waitForRecovery } from './play-event.ts';
import { translateForm } from './scripts.ts';

/** Boots and migrates a form without a witness, for faults that Keepalived cannot have. */
export async function bootMigratedPair(form: Form): Promise<Pair> {
  const pair = new Pair(await LiveCluster.boot(`form-${process.pid}`, listMachines(form)), form);
  await pair.startKeepalived();
  await copyOutputToNode(pair.cluster, 'lb1', translateForm(form, process.env['KP2PCM_RELEASE']));
  requireExitStatus(0, await pair.migrate());
  pair.isMigrated = true;
  return pair;
}

export const listLastingFaults = async (pair: Pair): Promise<string[]> => [
  ...(await waitForRecovery(pair)),
  ...(await waitForCheckScript(pair, 'lb1')),
];
