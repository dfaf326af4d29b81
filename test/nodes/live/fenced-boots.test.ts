// KP2PCM_RELEASE=CHECKOUT migrates with another built release.
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { startDhcpAndDns, stopDhcpAndDns } from '../harness/boot-network.ts';
import { nodeOutputDirectory } from '../harness/bundle.ts';
import { startKeepalived } from '../harness/keepalived-nodes.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import {
  bootBeforeCarrier,
  pair,
  recoverPair,
  setup,
  uploadScripts,
  waitForVipAfterBoot,
  waitUntilPairIsWhole,
} from './booting-pair.ts';
import { DevicePair } from './device-pair.ts';
import { optionsByDirectory } from './setups/active-active-setup.ts';

describe.skipIf(!canRunClusterTests())(
  'a pair with a watchdog, and a quorum device that only DNS knows,',
  () => {
    let nodes: DevicePair;

    beforeAll(async () => {
      nodes = await DevicePair.boot('fenced-boots');
      await nodes.startDevice();
      await startDhcpAndDns(nodes.cluster);
      for (const node of pair)
        await nodes.cluster.run(
          node,
          `systemctl disable pacemaker corosync; sed -i /lb3/d /etc/hosts; cp /etc/hosts /root/hosts
        echo nameserver 192.0.2.100 >/etc/resolv.conf; printf '[main]\\ndns=none\\n' >/etc/NetworkManager/conf.d/dns.conf`,
        );
      await startKeepalived(nodes.cluster, setup, pair);
    });
    afterEach(({ task }) => (task.result?.state === 'fail' ? recoverPair(nodes.cluster) : undefined));
    afterAll(() => nodes?.cluster.destroy());

    async function bootAloneWithoutDns(): Promise<void> {
      const { cluster } = nodes;
      await stopDhcpAndDns(cluster);
      // cloud-init may rewrite this file at each boot.
      await cluster.run('lb1', 'cp /root/hosts /etc/hosts');
      await Promise.all(pair.map((node) => cluster.powerOff(node)));
      await cluster.powerOn('lb1');
      await waitForVipAfterBoot(cluster).finally(() => startDhcpAndDns(cluster));
      await cluster.powerOn('lb2');
      await waitUntilPairIsWhole(cluster);
    }

    it('serves the VIP under Keepalived when one node boots without DNS', bootAloneWithoutDns);

    describe('under Pacemaker', () => {
      beforeAll(async () => {
        await uploadScripts(nodes.cluster, optionsByDirectory.watchdog, [
          '--quorum-device',
          'lb3',
          '--fencing',
          'watchdog',
        ]);
        await nodes.runOrFail(
          `cd ${nodeOutputDirectory}; bash migrate.sh --yes --password-file password --device-password-file password`,
        );
      });

      it('serves the VIP when one node boots without DNS', bootAloneWithoutDns);

      it('serves the VIP after both nodes have booted before the carrier', () =>
        bootBeforeCarrier(nodes.cluster));

      it('has its earlier /etc/hosts after the rollback', async () => {
        await nodes.runOrFail(`bash ${nodeOutputDirectory}/rollback.sh --yes`);
        for (const node of pair)
          expect((await nodes.run('diff /root/hosts /etc/hosts', node)).stdout).toBe('');
      });
    });
  },
);
