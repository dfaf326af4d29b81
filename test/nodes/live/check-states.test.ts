// One pair goes through the same events with Keepalived and with Pacemaker: a slow run of a check, and a switchover of
// a database. KP2PCM_FORM=fast selects the fast profile.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { planNodes } from '../../memory-tree.ts';
import { copyOutputToNode, requireExitStatus, runScript } from '../harness/bundle.ts';
import {
  buildConfigBlock,
  renderKeepalivedConf,
  type Setup,
  waitForVipsOnNodes,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';
import { countHttpRequestsDuring, installWebServer } from '../harness/web-servers.ts';

const form = process.env['KP2PCM_FORM'] ?? 'standard';
const nodes = ['lb1', 'lb2'];
const [writeVip, readVip] = ['192.0.2.21', '192.0.2.22'];
const port = 8080;

const defineScript = (name: string, command: string, ...lines: readonly string[]) =>
  buildConfigBlock(`vrrp_script ${name}`, `script "${command}"`, 'user root', 'interval 2', ...lines);
const defineInstance = (name: string, routerId: number, vip: string, ...checks: readonly string[]) => ({
  name,
  routerId,
  addresses: [`${vip}/24`],
  priorities: { lb1: 105, lb2: 100 },
  lines: [...buildConfigBlock('track_script', ...checks), 'notify /usr/local/bin/changed root'],
});
const setup: Setup = {
  lines: [
    ...defineScript('is_writable', '/usr/bin/test -e /root/primary'),
    ...defineScript('is_replica', '/usr/bin/test ! -e /root/primary', 'weight 20'),
    ...defineScript('app', '/usr/local/bin/check-app', 'timeout 1', 'fall 3', 'rise 3'),
    ...defineScript('proxy', '/usr/bin/test ! -e /root/dead', 'weight -2'),
  ],
  instances: [
    defineInstance('WRITE', 21, writeVip, 'is_writable', 'app', 'proxy'),
    defineInstance('READ', 22, readVip, 'is_replica', 'app'),
  ],
};
const roles = 'checks: { is_writable: { succeeds-on: one-node }, is_replica: { succeeds-on: some-nodes } }';
const scripts = {
  'check-app': 'if [ -e /run/slow-once ]; then rm /run/slow-once; sleep 1.5; fi; echo >>/run/app-runs',
  changed: 'echo "$2 $3" >>/run/notify-calls',
};

describe.skipIf(!canRunClusterTests())(`in a database pair with role checks (${form}),`, () => {
  let cluster: LiveCluster;
  let callsOfKeepalived: readonly string[][];

  async function uploadScripts(yaml: string): Promise<void> {
    const texts = Object.fromEntries(nodes.map((node) => [node, renderKeepalivedConf(setup, node)]));
    const { plan } = planNodes(texts, {
      agents: form === 'fast' ? 'fast' : 'standard',
      companion: parseCompanion(yaml),
    });
    await copyOutputToNode(cluster, 'lb1', emitArtefacts(plan));
  }

  const runGeneratedScript = (name: string, options = '') => runScript(cluster, 'lb1', name, options);

  /** Returns the notify calls of each node since the last time, in alphabetical order. */
  const takeNotifyCalls = (order = nodes) =>
    Promise.all(
      order.map(async (node) => {
        const log = await cluster.run(
          node,
          'touch /run/notify-calls; sort /run/notify-calls; : >/run/notify-calls',
        );
        process.stdout.write(`notify calls on ${node}: ${log.trim().replaceAll('\n', ', ') || 'none'}\n`);
        return log.split('\n').filter(Boolean);
      }),
    );

  /** Waits for four more runs of the check on each node. They take longer than `fall` and than a notify monitor. */
  async function waitForRunsOfCheck(): Promise<void> {
    await cluster.runOnAll(': >/run/app-runs');
    for (const node of nodes)
      await waitUntil(`the check has run on ${node}`, 90, async () => {
        const { status } = await cluster.tryRun(
          node,
          '[[ ! -e /run/slow-once ]] && (($(wc -l </run/app-runs) >= 4))',
        );
        return status === 0;
      });
  }

  async function waitForRoles(primary: string, replica: string): Promise<void> {
    await waitForVipsOnNodes(
      cluster,
      new Map([
        [writeVip, primary],
        [readVip, replica],
      ]),
    );
    await waitForRunsOfCheck();
  }

  /** Returns the notify calls of the new primary and of the new replica. */
  async function switchOver(primary: string, replica: string): Promise<string[][]> {
    await Promise.all([
      cluster.run(replica, 'rm /root/primary'),
      cluster.run(primary, 'touch /root/primary'),
    ]);
    await waitForRoles(primary, replica);
    return takeNotifyCalls([primary, replica]);
  }

  async function expectNoDowntime(
    label: string,
    primary: string,
    replica: string,
    run: () => Promise<unknown>,
  ) {
    const pings = await pingDuring(cluster, label, [writeVip, readVip], async () => {
      const [requests] = await countHttpRequestsDuring(cluster, writeVip, [port], async () => {
        await run();
        await waitForRunsOfCheck();
      });
      process.stdout.write(`${label}: ${requests?.failed} of ${requests?.sent} HTTP requests failed\n`);
      expect.soft(requests?.failed).toBe(0);
    });
    expect
      .soft(pings.map(summarizePings))
      .toEqual([buildNoLossSummary(writeVip, primary), buildNoLossSummary(readVip, replica)]);
  }

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`check-states-${process.pid}`, nodes);
    await cluster.runOnAll(`${(await installWebServer(cluster, port)).start} &>/dev/null`);
    for (const node of nodes) {
      for (const [name, text] of Object.entries(scripts))
        await cluster.writeFile(node, `/usr/local/bin/${name}`, `#!/bin/sh\n${text}\n`, '755');
      await cluster.writeFile(node, '/etc/keepalived/keepalived.conf', renderKeepalivedConf(setup, node));
    }
    await cluster.run('lb2', 'touch /root/primary');
    await cluster.runOnAll('systemctl enable --now keepalived.service 2>/dev/null');
    await waitForRoles('lb2', 'lb1');
    await takeNotifyCalls();
  });
  afterAll(() => cluster?.destroy());

  it('Keepalived ignores one slow run of a check, and follows a switchover', async () => {
    await expectNoDowntime('Keepalived, a slow run', 'lb2', 'lb1', () =>
      cluster.runOnAll('touch /run/slow-once'),
    );
    expect(await takeNotifyCalls()).toEqual([[], []]);
    callsOfKeepalived = await switchOver('lb1', 'lb2');
    expect(callsOfKeepalived).toEqual([
      ['READ BACKUP', 'WRITE BACKUP', 'WRITE MASTER'],
      ['READ MASTER', 'WRITE FAULT'],
    ]);
  });

  it('preflight suggests succeeds-on for checks that fail on one node', async () => {
    await uploadScripts('');
    const output = requireExitStatus(0, await runScript(cluster, 'lb1', 'migrate.sh', '--step preflight'));
    expect(output).toMatch(
      /lb2: check-is_writable fails, .* checks: \{ is_writable: \{ succeeds-on: one-node/,
    );
    expect(output).toMatch(/lb1: check-is_replica fails, /);
  });

  it('a slow check during the cutover causes no downtime, and the migration calls no notify script', async () => {
    await uploadScripts(roles);
    const afterKeepalived = 'while pidof keepalived; do sleep 0.2; done; touch /run/slow-once';
    await cluster.runOnAll(`systemd-run --quiet sh -c '${afterKeepalived}'`);
    await expectNoDowntime('migration with a slow run', 'lb1', 'lb2', async () => {
      const result = await runGeneratedScript('migrate.sh');
      expect(requireExitStatus(0, result)).not.toContain('succeeds-on');
    });
    expect(await takeNotifyCalls()).toEqual([[], []]);
  });

  it('Pacemaker follows a switchover with the same notify calls as Keepalived, and check.sh succeeds', async () => {
    requireExitStatus(0, await runGeneratedScript('check.sh', '--brief'));
    expect(await switchOver('lb2', 'lb1')).toEqual(callsOfKeepalived);
    requireExitStatus(0, await runGeneratedScript('check.sh', '--brief'));
  });

  it('check.sh reports a weighted check that fails on the standby node', async () => {
    await cluster.run('lb1', 'touch /root/dead');
    await waitForRunsOfCheck();
    const output = requireExitStatus(1, await runGeneratedScript('check.sh', '--brief'));
    expect(output).toContain('check-proxy is failing on lb1');
    await cluster.run('lb1', 'rm /root/dead');
  });

  it('the rollback takes no VIP down, and calls no notify script', async () => {
    await expectNoDowntime('rollback', 'lb2', 'lb1', async () =>
      requireExitStatus(0, await runGeneratedScript('rollback.sh')),
    );
    expect(await takeNotifyCalls()).toEqual([[], []]);
  });
});
