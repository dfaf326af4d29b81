// Measures the failover after a failed check, with and without a weight. Keepalived gives the VIP up at once if the
// check has no weight. With a weight, its peer first waits for three adverts.
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import { buildConfigBlock, listSetupVips, type Setup, startKeepalived } from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause } from '../harness/live-cluster.ts';
import { startQuorumDevice } from '../services/service-pair.ts';
import { EventLog, type MeasurementOptions, type RowReporter } from './event-row.ts';
import { buildTimedActionOnLb1, measureEventsRepeatedly, type PairEvent } from './pair-events.ts';
import { buildOneInstanceSetup } from './setups.ts';

const pair = ['lb1', 'lb2'];
const checks = [
  { name: 'plain', title: 'without a weight', lines: [] },
  { name: 'weighted', title: 'with a weight', lines: ['weight -60'] },
];

/** Each check fails while its file exists. */
const setup: Setup = {
  lines: checks.flatMap(({ name, lines }) =>
    buildConfigBlock(
      `vrrp_script ${name}`,
      `script "/usr/bin/test ! -e /run/${name}"`,
      'user root',
      ...lines,
    ),
  ),
  instances: buildOneInstanceSetup('192.0.2.50/24').instances.map((instance) => ({
    ...instance,
    lines: buildConfigBlock('track_script', ...checks.map(({ name }) => name)),
  })),
};

const events = checks.map(
  ({ name, title }): PairEvent => ({
    event: title,
    // The random pause lets the failure hit different points of the check's interval.
    leave: (cluster) =>
      pause(Math.random() * 1000).then(() => buildTimedActionOnLb1(`touch /run/${name}`)(cluster)),
    comeBack: buildTimedActionOnLb1(`rm /run/${name}`),
    omitsFailbackRow: true,
  }),
);

/** Measures a pair under Keepalived, and then after its migration. A third node of the cluster is the quorum device. */
export async function measureFailedChecks(
  cluster: LiveCluster,
  report: RowReporter,
  amount: MeasurementOptions,
): Promise<void> {
  const hasDevice = cluster.nodes.length > pair.length;
  const options: TranslateOptions = hasDevice ? { quorumDevice: 'lb3' } : {};
  const measure = (system: string): Promise<void> => {
    const log = new EventLog(cluster, `${hasDevice ? 'advised' : 'default'} pair, ${system}`, report);
    return measureEventsRepeatedly(cluster, events, amount, [{ probed: listSetupVips(setup), log }]);
  };
  if (hasDevice) await startQuorumDevice(cluster);
  await startKeepalived(cluster, setup, pair);
  await measure('Keepalived');
  await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, pair, options));
  await runScriptOrThrow(cluster, 'lb1', 'migrate.sh', hasDevice ? '--device-password-file password' : '');
  await measure('Pacemaker');
}
