import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import { type Setup, startKeepalived } from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary } from '../harness/watched.ts';
import { installWebServer } from '../harness/web-servers.ts';
import { expectKeepalivedToRunAgain, expectNoInterruptionDuring, nodes, webVip } from './web-pair.ts';

const otherVip = '2001:db8:77::60';
const expectedPings = [buildNoLossSummary(webVip, 'lb1'), buildNoLossSummary(otherVip, 'lb2')];

describe.skipIf(!canRunClusterTests()).each([
  ['with notify scripts', ['notify /usr/local/bin/tell.sh']],
  ['without notify scripts', []],
])(
  'an active/active pair %s, whose Keepalived starts late and has no ExecReload on one node,',
  (_, lines) => {
    const setup: Setup = {
      instances: [
        {
          name: 'VI_1',
          routerId: 51,
          addresses: [`${webVip}/24`],
          priorities: { lb1: 150, lb2: 100 },
          lines,
        },
        { name: 'VI_2', routerId: 52, addresses: [`${otherVip}/64`], priorities: { lb1: 100, lb2: 150 } },
      ],
    };
    let cluster: LiveCluster;

    beforeAll(async () => {
      cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
      const { start, stop } = await installWebServer(cluster, 80);
      const script = `#!/bin/sh\ncase $3 in MASTER) ${start} ;; *) ${stop} ;; esac\n`;
      for (const node of nodes) await cluster.writeFile(node, '/usr/local/bin/tell.sh', script, '755');
      if (lines.length === 0) await cluster.runOnAll(`${start} >/dev/null 2>&1`);
      await startKeepalived(cluster, setup);
      const dropIn = '/etc/systemd/system/keepalived.service.d/late.conf';
      await cluster.writeFile(
        'lb1',
        dropIn,
        '[Service]\nExecStartPre=/bin/sleep 10\nRestart=always\nExecReload=\n',
      );
      await cluster.run('lb1', 'systemctl daemon-reload');
    });
    afterAll(() => cluster?.destroy());

    async function expectNoLossDuring(label: string, migrateAndRollBack: () => Promise<void>): Promise<void> {
      await expectNoInterruptionDuring(cluster, label, migrateAndRollBack, expectedPings);
      await expectKeepalivedToRunAgain(cluster);
      const listLeftovers =
        'find /run/resource-agents -name "*.state"; grep keepalived.conf /proc/mounts || true';
      for (const node of nodes) expect(await cluster.run(node, listLeftovers)).toBe('');
      // Without a reload, lb1 would keep the long interval of the rollback, and later take the VIP of lb2.
      const dump =
        'systemctl kill --kill-who=main --signal=USR1 keepalived; sleep 1; cat /tmp/keepalived.data';
      expect((await cluster.run('lb1', dump)).match(/(?<=Advert interval = )\d+/g)).toEqual(['1', '1000']);
    }

    it('loses no request, although an earlier rollback has left a state file and a standby', async () => {
      for (const node of nodes) await copyOutputToNode(cluster, node, generateOutputFiles(setup, nodes));
      if (lines.length > 0)
        await cluster.writeFile('lb2', '/run/resource-agents/notify-release-VI_1.state', 'started\n');
      await expectNoLossDuring('migration and rollback', async () => {
        await runScriptOrThrow(
          cluster,
          'lb1',
          'migrate.sh',
          '--step preflight,backup,prepare,cluster,configure',
        );
        await cluster.run('lb1', 'pcs node standby lb2');
        await runScriptOrThrow(cluster, 'lb1', 'migrate.sh', '--step cutover,check');
        // The rollback must not reload Keepalived during this delay, or give up before its end.
        await cluster.runOnAll(
          `printf 'global_defs {\\nvrrp_startup_delay 90\\n}\\n' >>/etc/keepalived/keepalived.conf`,
        );
        await runScriptOrThrow(cluster, 'lb2', 'rollback.sh');
      });
    });
  },
);
