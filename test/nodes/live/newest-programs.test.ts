import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { getCachePath } from '../../../src/cli/nodes/installed-programs.ts';
import { buildImageOnce, getNodeImagePath } from '../../../src/cli/nodes/node-image.ts';
import { administrator } from '../harness/company-nodes.ts';
import {
  type Setup,
  startKeepalived,
  waitForVipOnNode,
  waitForVipsOnNodes,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';
import { Workstation } from '../harness/workstation.ts';
import { setup as setupWithCheck, vip } from '../other-systems/imitated-system.ts';
import { beginHangingRestart, endHangingRestart } from '../services/hanging-restart.ts';

const getPath = (name: string) => fileURLToPath(new URL(`../other-systems/${name}`, import.meta.url));
const notifyScript = '/etc/keepalived/notify.sh';
const setup: Setup = {
  ...setupWithCheck,
  instances: setupWithCheck.instances.map(({ lines = [], ...instance }) => ({
    ...instance,
    lines: [...lines, `notify ${notifyScript}`],
  })),
};

/** The image keeps the packages of the day on which it was built. Delete it from the cache to get newer ones. */
async function ensureNewestImage(): Promise<string> {
  const builder = getPath('newest-image.sh');
  const image = getCachePath('newest-image', `${getNodeImagePath('sid')}\n${readFileSync(builder, 'utf8')}`);
  await buildImageOnce(builder, image, 'sid');
  return image;
}

/** Only the administrator may log in. The harness has given hacluster a password, which a new account lacks. */
async function setUpNode(cluster: LiveCluster, node: string): Promise<void> {
  const { name, password } = administrator;
  await cluster.powerOn(node);
  await cluster.run(node, readFileSync(getPath('use-newest-programs.sh'), 'utf8'));
  await cluster.writeFile(node, notifyScript, '#!/bin/sh\necho "$3" >/run/role\n', '755');
  await cluster.run(
    node,
    `useradd --create-home --shell /bin/bash --groups sudo ${name}; chpasswd
    install -D -m 644 /root/.ssh/authorized_keys /home/${name}/.ssh/authorized_keys; rm /root/.ssh/authorized_keys
    usermod --password '!*' hacluster; systemctl enable --now nginx`,
    `${name}:${password}\n`,
  );
}

describe.skipIf(!canRunClusterTests())('a pair with Debian sid, uutils and sudo-rs', () => {
  let cluster: LiveCluster;
  let workstation: Workstation;

  beforeAll(async () => {
    cluster = await LiveCluster.create(`test-${process.pid}`, ['lb1', 'lb2'], await ensureNewestImage());
    workstation = new Workstation(cluster);
    await Promise.all(cluster.nodes.map((node) => setUpNode(cluster, node)));
    await startKeepalived(cluster, setup);
  });
  afterAll(() => {
    workstation?.remove();
    return cluster?.destroy();
  });

  async function runWithoutPingLoss(script: string): Promise<void> {
    const pings = await pingDuring(cluster, script, [vip], async () => {
      const { stdout, stderr } = await workstation.kp2pcm('run', `migration/${script}`);
      process.stdout.write(stdout + stderr);
    });
    expect(pings.map(summarizePings)).toEqual([buildNoLossSummary(vip, 'lb1')]);
  }

  async function waitForMaster(node: string): Promise<void> {
    await waitForVipOnNode(cluster, vip, node);
    const isNotified = async () => (await cluster.run(node, 'cat /run/role')) === 'MASTER\n';
    await waitUntil(`the notify script of ${node} has got MASTER`, 60, isNotified);
  }

  it('is collected with the password of sudo', async () => {
    const versions = await cluster.run('lb1', 'timeout --version; sudo --version 2>&1');
    process.stdout.write(versions);
    expect(versions).toMatch(/uutils.*sudo-rs/s);
    const logins = cluster.nodes.map((node) => `${administrator.name}@${node}`);
    const { sudoPrompts, stderr } = await workstation.kp2pcm('collect', ...logins);
    expect([sudoPrompts, stderr]).toEqual([1, expect.not.stringContaining('through sudo')]);
    await workstation.kp2pcm('-o', 'migration', ...cluster.nodes);
  });

  it('is migrated after the printed remedy for the expired account hacluster', async () => {
    // The package of Pacemaker 3.0.3 does the same, but a later one may not.
    await cluster.run('lb1', 'chage -E 1 hacluster');
    const { exitCode, stdout, stderr } = await workstation.tryKp2pcm(['run', 'migration/migrate.sh']);
    const output = stdout + stderr;
    process.stdout.write(output);
    expect([exitCode, output]).toEqual([1, expect.stringContaining('Stopped in the preflight step')]);
    for (const [, node = '', remedy = ''] of output.matchAll(/(lb\d): .* has expired.* Run there: (.*)/g))
      await cluster.run(node, remedy);
    await runWithoutPingLoss('migrate.sh');
  });

  it('fails over and back with its check, and then passes check.sh', async () => {
    await cluster.run('lb1', 'systemctl stop nginx');
    await waitForMaster('lb2');
    await cluster.run('lb1', 'systemctl start nginx');
    await waitForMaster('lb1');
    await cluster.run('lb1', 'crm_resource --wait');
    await runWithoutPingLoss('check.sh');
  });

  // The monitor has a timeout of 20 s. On Debian 12, Pacemaker waits for another 60 s.
  it("waits only for the monitor's timeout if the restart of a unit hangs on the standby", async () => {
    for (const node of cluster.nodes)
      await cluster.writeFile(
        node,
        '/etc/systemd/system/idle.service',
        '[Service]\nExecStart=sleep infinity\n',
      );
    await cluster.runOnAll('systemctl daemon-reload');
    await cluster.run(
      'lb1',
      'pcs resource create idle systemd:idle op monitor interval=2s timeout=20s clone; crm_resource --wait',
    );
    await beginHangingRestart(cluster, 'lb2', 'idle', 2);
    const beganMs = Date.now();
    await cluster.run('lb1', 'systemctl stop nginx');
    await waitForVipsOnNodes(cluster, new Map([[vip, 'lb2']]), 120);
    const failoverMs = Date.now() - beganMs;
    // After the timeout, Pacemaker stops the unit and starts it again while the VIP moves.
    const states = await cluster.run(
      'lb2',
      `for _ in $(seq 100); do
        state=$(systemctl show -P ActiveState idle); echo "$state"
        if [ "$state" = activating ]; then break; fi
        sleep 0.1
      done | uniq; pacemakerd --version`,
    );
    process.stdout.write(`The failover has taken ${failoverMs} ms. ${states}`);
    await endHangingRestart(cluster, 'lb2', 'idle');
    await cluster.run('lb1', 'systemctl start nginx; pcs resource delete idle');
    await waitForMaster('lb1');
    expect(states).toMatch(/^activating$/m);
    expect(failoverMs).toBeLessThan(30_000);
  });

  it('is rolled back', async () => {
    await runWithoutPingLoss('rollback.sh');
    await cluster.runOnAll('systemctl is-active keepalived && ! systemctl is-active pacemaker');
  });
});
