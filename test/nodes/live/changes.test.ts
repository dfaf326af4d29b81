import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { TranslateOptions } from '../../../src/translation.ts';
import { bundleFolder, bundleOf, deliverBundle } from '../harness/bundle.ts';
import {
  addressesOf,
  bestNode,
  type Instance,
  keepalivedConf,
  type Setup,
  startKeepalived,
  waitForBestNodes,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { requireCluster } from '../harness/require-cluster.ts';
import { summaryOf, untouched, watched } from '../harness/watched.ts';

/** Returns the VRRP priority of each node. Nodes other than lb1 and lb2 get low values, so they hold no VIP. */
const priorities = (lb1: number, lb2: number, others: readonly string[]) => ({
  lb1,
  lb2,
  ...Object.fromEntries(others.map((node, index) => [node, 50 - index])),
});
const web = (others: readonly string[], addresses: readonly string[] = ['192.0.2.50/24']): Instance => ({
  name: 'VI_WEB',
  routerId: 51,
  addresses,
  priorities: priorities(150, 100, others),
});
const api = (others: readonly string[], onFirst = 100): Instance => ({
  name: 'VI_API',
  routerId: 52,
  addresses: ['192.0.2.60/24'],
  priorities: priorities(onFirst, 150, others),
});
const further = ['192.0.2.50/24', '192.0.2.51/24'];
const lines = ['vrrp_script chk_web {', '    script "/usr/bin/test ! -e /root/bad"', '    user root', '}'];
const checked = (instance: Instance): Instance => ({
  ...instance,
  lines: ['track_script {', '    chk_web', '}'],
});

/**
 * The configuration changes that the test applies one after another. Each has a title, a function that builds the new
 * Keepalived configuration, and a pattern that the output of migrate.sh must match.
 */
const changes: readonly (readonly [string, (others: readonly string[], joining: string) => Setup, RegExp])[] =
  [
    [
      'an address is added',
      (others) => ({ instances: [web(others, further), api(others)] }),
      /192\.0\.2\.51 is added on lb1/,
    ],
    [
      'a priority is changed',
      (others) => ({ instances: [web(others, further), api(others, 200)] }),
      /192\.0\.2\.60 moves from lb2 to lb1/,
    ],
    [
      'a check is added',
      (others) => ({ lines, instances: [checked(web(others, further)), api(others, 200)] }),
      /stay where they are, without downtime: 192\.0\.2\.50 192\.0\.2\.51 192\.0\.2\.60/,
    ],
    [
      'an address is removed',
      (others) => ({ lines, instances: [checked(web(others)), api(others, 200)] }),
      /192\.0\.2\.51 is removed from lb1/,
    ],
    [
      'a node is added',
      (others, joining) => ({
        lines,
        instances: [checked(web([...others, joining])), api([...others, joining], 200)],
      }),
      /lb\d joins the cluster/,
    ],
  ];

describe.skipIf(!requireCluster()).each([
  ['a pair', [], 'lb3'],
  ['three nodes', ['lb3'], 'lb4'],
])('a cluster that a plan has made: %s', (_, others, joining) => {
  let cluster: LiveCluster;
  let setup: Setup = { instances: [web(others), api(others)] };

  /** Runs a generated script on lb1 with its default work directory. Expects success, and returns the output. */
  async function run(script: string): Promise<string> {
    const password = script === 'migrate.sh' ? '--password-file password' : '';
    const command = `cd ${bundleFolder} && bash ${script} --yes ${password} 2>&1`;
    const { status, stdout } = await cluster.attempt('lb1', command);
    expect(status, stdout).toBe(0);
    return stdout;
  }

  const deliver = (next: Setup, options: TranslateOptions = {}) => {
    const nodes = cluster.nodes.filter((node) => next.instances.some(({ priorities }) => node in priorities));
    return deliverBundle(cluster, 'lb1', bundleOf(next, nodes, options));
  };
  const holdersIn = ({ instances }: Setup) =>
    new Map(
      instances.flatMap((instance) =>
        instance.addresses.map((address) => [address.replace(/\/.*/, ''), bestNode(instance)] as const),
      ),
    );

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, ['lb1', 'lb2', ...others, joining]);
    await startKeepalived(cluster, setup, ['lb1', 'lb2', ...others]);
    await cluster.run(joining, 'systemctl disable keepalived.service 2>/dev/null');
    // Start with one resource for each VIP, as earlier kp2pcm releases did. The first configuration change then also
    // tests the conversion to resources that support live migration.
    await deliver(setup, { addresses: 'single' });
    await run('migrate.sh');
  });
  afterAll(() => cluster?.down());

  it.each(changes)('takes what changes alone: %s', async (what, change, sentence) => {
    const next = change(others, joining);
    const [before, after] = [holdersIn(setup), holdersIn(next)];
    const both = [...before.keys()].filter((address) => after.has(address));
    let said = '';
    const seen = await watched(cluster, what, both, async () => {
      await deliver(next);
      said = await run('migrate.sh');
    });
    setup = next;
    expect(said).toMatch(sentence);
    for (const probed of seen) {
      const [from = '', to = ''] = [before.get(probed.address), after.get(probed.address)];
      if (from === to) expect(summaryOf(probed)).toEqual(untouched(probed.address, from));
      else expect(probed.lost).toBe(0);
    }
    await waitForBestNodes(cluster, next);
  });

  it('goes back to Keepalived, and returns with another plan, without a lost probe', async () => {
    const writeConfigurations = async () => {
      for (const node of cluster.nodes)
        await cluster.write(node, '/etc/keepalived/keepalived.conf', keepalivedConf(setup, node));
    };
    const untouchedBy = async (script: string) => {
      const seen = await watched(cluster, script, addressesOf(setup), () => run(script));
      expect(seen.map(summaryOf)).toEqual(
        [...holdersIn(setup)].map(([address, node]) => untouched(address, node)),
      );
    };
    await writeConfigurations();
    await untouchedBy('rollback.sh');
    const all = [...others, joining];
    setup = { instances: [web(all, further), api(all, 200)] };
    await writeConfigurations();
    await cluster.runOnAll('systemctl reload keepalived.service');
    await waitForBestNodes(cluster, setup);
    await deliver(setup);
    await untouchedBy('migrate.sh');
  });
});
