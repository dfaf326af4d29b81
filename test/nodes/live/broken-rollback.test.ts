import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { generateOutputFiles } from '../harness/bundle.ts';
import {
  startKeepalived,
  waitForVipOnNode,
  waitForVipsOnPreferredNodes,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster, pause } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { pingDuring } from '../harness/watched.ts';
import { clusterPassword, Workstation } from '../harness/workstation.ts';
import { printLine } from '../prove/watch.ts';
import { pair, vipOfLb1, vipOfLb2 } from './device-pair.ts';
import { setup } from './setups/active-active-setup.ts';

const rollback = ['run', 'migration/rollback.sh'];
const continued = 'This run continues a rollback that was interrupted. Still to do:';
// The relay may send this line in one message with the lines before it.
const readySignal = /"stdout": ?"(?:[^"]*\\n)?ready\\n/;
const goSignal = /"stdin": ?"go\\n"/;

/** Matches a command on its way to lb2. The script runs on lb1, which has then got the same command. */
const matchCommand = (command: string) => new RegExp(`this_node=lb2\\\\n${command}`);

describe.skipIf(!canRunClusterTests())(
  'the rollback of an active/active pair, over a slow connection,',
  () => {
    let cluster: LiveCluster;
    let workstation: Workstation;

    beforeAll(async () => {
      cluster = await LiveCluster.boot(`broken-rollback-${process.pid}`, pair);
      workstation = new Workstation(cluster);
      await cluster.runOnAll(`chpasswd <<<'hacluster:${clusterPassword}'`);
      await startKeepalived(cluster, setup);
      workstation.storeOutput(generateOutputFiles(setup, pair));
      await workstation.kp2pcm('run', 'migration/migrate.sh');
    });
    afterAll(() => {
      workstation?.remove();
      return cluster?.destroy();
    });

    /** Breaks the connection, and watches the VIPs for longer than an election takes. Returns the output of the script. */
    async function breakAt(pattern: RegExp, watchS: number, { movesVips = false } = {}): Promise<string> {
      let output = '';
      const pings = await pingDuring(cluster, pattern.source, [vipOfLb1, vipOfLb2], async () => {
        const { stdout, stderr } = await workstation.runUntilBreak(rollback, pattern, { delayMs: 150 });
        output = stdout + stderr;
        expect.soft(output).toContain('KP649');
        await pause(watchS * 500);
        if (movesVips) await cluster.runOnAll('systemctl daemon-reload'); // This must not restart the timer.
        await pause(watchS * 500);
      });
      for (const { lost, twoOwnersMs } of pings) {
        expect.soft(lost).toBe(0);
        if (movesVips) expect.soft(twoOwnersMs).toBeLessThan(4000);
        else expect.soft(twoOwnersMs).toBe(0);
      }
      return output;
    }

    // Each run continues the one before it, and gets one change further.
    it.each<[string, RegExp, number]>([
      ['the state files are copied', matchCommand('node_extract_state_files'), 0],
      ['maintenance mode has begun', matchCommand('node_remove_agent_state_files'), 0],
      ['Keepalived is unmasked', matchCommand('node_unmask_keepalived'), 0],
      ['only lb1 has its placeholders', matchCommand('node_move_vips_to_lo'), 6],
      ['only lb1 is ready to start Keepalived', matchCommand('node_start_keepalived'), 6],
      ['both nodes are ready', readySignal, 6],
      ['only lb1 has the order to start Keepalived', goSignal, 12],
      ['the placeholders are removed', matchCommand('node_remove_temporary_vips'), 0],
      ['Keepalived is enabled', matchCommand('systemctl enable'), 0],
      ['the cluster has stopped', matchCommand('pcs cluster disable'), 0],
      ['the agents are removed', matchCommand('node_remove_unused_agents'), 0],
    ])('leaves no VIP down or on two nodes after a break when %s', async (moment, pattern, watchS) => {
      const output = await breakAt(pattern, watchS);
      printLine(/This run continues.*/.exec(output)?.[0] ?? 'The first run');
      expect(output.includes(continued), output).toBe(moment !== 'the state files are copied');
      if (pattern === goSignal) await cluster.runOnAll('systemctl is-active keepalived');
    });

    it('is completed by the same command', async () => {
      const { stdout } = await workstation.kp2pcm(...rollback);
      printLine(stdout);
      expect(stdout).toContain(continued);
      await waitForVipsOnPreferredNodes(cluster, setup);
    });

    it('removes a placeholder by itself if Keepalived moves its VIP after the break', async () => {
      expect((await workstation.kp2pcm('run', 'migration/migrate.sh')).stdout).not.toContain(
        'was interrupted',
      );
      await cluster.run(
        'lb1',
        'pcs constraint location add one ONE lb2 INFINITY --force; pcs constraint location add two TWO lb1 INFINITY --force',
      );
      await waitForVipOnNode(cluster, vipOfLb1, 'lb2');
      await waitForVipOnNode(cluster, vipOfLb2, 'lb1');
      // No VIP moves until each node gives Keepalived its real configuration back, after about 25 s.
      await breakAt(goSignal, 25 + 15, { movesVips: true });
      await cluster.runOnAll('! ip -o address show dev lo | grep 192.0.2');
      await waitForVipsOnPreferredNodes(cluster, setup);
    });

    it('ends with the commands that remove what it has left', async () => {
      const { stdout } = await workstation.kp2pcm(...rollback, '--destroy-cluster');
      const commands = stdout.slice(stdout.indexOf('These are left')).match(/(?<=^ {2}).*(?= {2}#)/gm) ?? [];
      await cluster.runOnAll(commands.join(' && '));
      const leftovers = `ss -Hltn sport = 2224; getent shadow hacluster | cut -d : -f 2
      find /var/lib/kp2pcm /run/kp2pcm.undo* /var/lib/pcsd/{known-hosts,pcs_users.conf} -type f 2>/dev/null || true`;
      for (const node of pair) expect(await cluster.run(node, leftovers)).toBe('*\n');
      await waitForVipsOnPreferredNodes(cluster, setup);
    });
  },
);
