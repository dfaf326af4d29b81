import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { bundleOf, deliverBundle, runIn } from '../harness/bundle.ts';
import {
  addressesOf,
  bestNode,
  keepalivedConf,
  type Setup,
  startKeepalived,
  waitForBestNodes,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { requireCluster } from '../harness/require-cluster.ts';
import { summaryOf, untouched, watched } from '../harness/watched.ts';

const nodes = ['lb1', 'lb2', 'lb3'];
/**
 * Builds a Keepalived configuration with two instances, where VI_WEB has the given VIPs. The priorities are far apart.
 * With close priorities, the node that starts first on a busy machine could briefly become MASTER of both instances.
 */
const setupWith = (...web: readonly string[]): Setup => ({
  instances: [
    { name: 'VI_WEB', routerId: 51, addresses: web, priorities: { lb1: 250, lb2: 100, lb3: 50 } },
    {
      name: 'VI_API',
      routerId: 52,
      addresses: ['192.0.2.60/24'],
      priorities: { lb1: 100, lb2: 250, lb3: 50 },
    },
  ],
});
/** The Keepalived configuration from which earlier kp2pcm releases generated the scripts in archived/. */
const first = setupWith('192.0.2.50/24');
const earlier = setupWith('192.0.2.50/24', '192.0.2.51/24');
const latest = setupWith('192.0.2.50/24', '192.0.2.52/24');
const never = setupWith('192.0.2.50/24', '192.0.2.53/24');

const untouchedIn = ({ instances }: Setup) =>
  instances.flatMap((instance) =>
    instance.addresses.map((address) => untouched(address.replace(/\/.*/, ''), bestNode(instance))),
  );

describe.skipIf(!requireCluster())('after changes, a rollback.sh from an archive', () => {
  let cluster: LiveCluster;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
  });
  afterAll(() => cluster?.down());

  async function mustRunIn(folder: string, script: 'migrate.sh' | 'rollback.sh'): Promise<void> {
    const { status, stdout } = await runIn(cluster, 'lb1', folder, script);
    expect(status, stdout).toBe(0);
  }

  /**
   * Returns a text snapshot for before/after comparisons. It has the Pacemaker configuration, each node's IP addresses,
   * and the systemd state of Keepalived and Pacemaker on each node.
   */
  async function state(): Promise<string> {
    const units = 'systemctl is-active keepalived pacemaker; systemctl is-enabled keepalived pacemaker';
    const answers = await Promise.all(
      nodes.map((node) => cluster.attempt(node, `${units}; ip -o addr | sed 's/valid_lft.*//'`)),
    );
    const configuration = await cluster.run('lb1', 'cibadmin --query --scope configuration');
    return [configuration, ...answers.map(({ stdout }) => stdout)].join('\n');
  }

  it.each(['0.1.0', '0.2.0'])(
    'changes nothing and names the right one: %s',
    async (release) => {
      await startKeepalived(cluster, first);
      await cluster.runOnAll('systemctl restart keepalived');
      await waitForBestNodes(cluster, first);
      const archive = readFileSync(new URL(`archived/${release}.tar.gz`, import.meta.url), 'base64');
      await cluster.run(
        'lb1',
        'mkdir -p /root/old; base64 -d | tar -C /root/old -xz; echo password >/root/old/password',
        archive,
      );
      await mustRunIn('/root/old', 'migrate.sh');
      for (const [folder, setup] of Object.entries({ earlier, latest, never })) {
        await deliverBundle(cluster, 'lb1', bundleOf(setup, nodes), `/root/${folder}`);
        if (setup === never) continue;
        // Run the current migrate.sh, which also replaces the resource agents that the earlier release installed.
        const changing = () => mustRunIn(`/root/${folder}`, 'migrate.sh');
        const kept = addressesOf(first);
        const changed = await watched(cluster, `${folder} after ${release}`, kept, changing);
        expect(changed.map(summaryOf)).toEqual(untouchedIn(first));
      }
      for (const node of nodes)
        await cluster.write(node, '/etc/keepalived/keepalived.conf', keepalivedConf(latest, node));
      const seen = await watched(cluster, `rollbacks after ${release}`, addressesOf(latest), async () => {
        const before = await state();
        let right = '';
        for (const folder of ['old', 'earlier', 'never']) {
          const { status, stdout } = await runIn(cluster, 'lb1', `/root/${folder}`, 'rollback.sh');
          expect.soft(status, `${folder}: ${stdout}`).not.toBe(0);
          expect.soft(await state(), `${folder}: ${stdout}`).toBe(before);
          right = /KP_WORK_DIR=\S+ bash \S+\/rollback\.sh/.exec(stdout)?.[0] ?? '';
          expect.soft(right, `${folder}: ${stdout}`).not.toBe('');
        }
        const { status, stdout } = await cluster.attempt('lb1', `${right} --yes 2>&1`);
        expect(status, stdout).toBe(0);
      });
      expect(seen.map(summaryOf)).toEqual(untouchedIn(latest));
      for (const node of nodes) {
        const { stdout } = await cluster.attempt(node, 'systemctl is-active keepalived pacemaker');
        expect(stdout).toBe('active\ninactive\n');
      }
      // The timeout below is long, because the test runs one migration, two configuration changes and four rollbacks.
    },
    1_800_000,
  );
});
