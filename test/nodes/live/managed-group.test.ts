import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseCompanion } from '../../companion/companion-of.ts';
import { copyOutputToNode, generateOutputFiles, runScriptInDirectory } from '../harness/bundle.ts';
import { listSetupVips, startKeepalived, waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';
import { printLine } from '../prove/watch.ts';
import { setup, yaml } from './setups/setup-with-services.ts';

const nodes = ['lb1', 'lb2'];
const [vip, vipOnEth1] = ['192.0.2.50', '203.0.113.50'];

/** The unit logs when it begins to start and when it has stopped. Its stop takes 15 s while /run/slow exists. */
const appUnit = `[Service]
ExecStartPre=/bin/sh -c 'echo "$$(date +%%s%%N) %H start" >>/root/app.log'
ExecStart=/bin/sleep infinity
ExecStop=/bin/sh -c 'test ! -e /run/slow || sleep 15'
ExecStopPost=/bin/sh -c 'echo "$$(date +%%s%%N) %H stop" >>/root/app.log'
`;

describe.skipIf(!canRunClusterTests())('a cluster with managed services', () => {
  let cluster: LiveCluster;

  async function run(folder: string, script: 'migrate.sh' | 'rollback.sh'): Promise<string> {
    const { status, stdout } = await runScriptInDirectory(cluster, 'lb1', folder, script);
    expect(status, stdout).toBe(0);
    return stdout;
  }

  async function runWithoutLoss(folder: string, script: 'migrate.sh' | 'rollback.sh'): Promise<string> {
    let output = '';
    const vips = listSetupVips(setup).filter((address) => address !== vipOnEth1);
    const pings = await pingDuring(cluster, script, vips, async () => {
      output = await run(folder, script);
    });
    expect(pings.map(summarizePings), output).toEqual(vips.map((one) => buildNoLossSummary(one, 'lb1')));
    return output;
  }

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`group-${process.pid}`, nodes);
    for (const node of nodes) {
      await cluster.writeFile(node, '/etc/systemd/system/app.service', appUnit);
      await cluster.writeFile(node, '/root/notify', '#!/bin/sh\necho "$2 $3" >>/root/notified\n', '755');
    }
    await cluster.runOnAll(`mkdir -p /srv/data; systemctl daemon-reload; systemctl start nginx
      ip link add eth1 up type veth peer name far1; ip link set far1 up`);
    await cluster.run('lb1', 'mount -t tmpfs tmpfs /srv/data; systemctl start app');
    await startKeepalived(cluster, setup);
    const files = generateOutputFiles(setup, nodes, { companion: parseCompanion(yaml) });
    await copyOutputToNode(cluster, 'lb1', files, '/root/new');
    await run('/root/new', 'migrate.sh');
  }, 900_000);
  afterAll(() => cluster?.destroy());

  const readOnAll = async (command: string) =>
    (await Promise.all(nodes.map((node) => cluster.tryRun(node, command)))).map(({ stdout }) => stdout);

  async function cleanUpAndFailBack(): Promise<void> {
    await cluster.run('lb1', 'crm_standby --delete; crm_resource --cleanup; crm_resource --wait');
    await waitForVipOnNode(cluster, vip, 'lb1');
    await cluster.run('lb1', 'crm_resource --wait');
  }

  /** Waits until lb2 has the VIP and the unit. A ban on all nodes or a blocked stop would last a minute. */
  async function expectFailover(): Promise<void> {
    await waitUntil('lb2 has the VIP and runs the unit', 45, async () => {
      const [, state] = await readOnAll('systemctl is-active app');
      return state === 'active\n' && (await cluster.findNodesWithAddress(vip)).join() === 'lb2';
    });
  }

  it('gets its migrate.sh again without a lost ping, a restart or a notify call', async () => {
    // The NFS server also mounts something below the shared disk.
    await cluster.run('lb1', 'mkdir /srv/data/below; mount -t tmpfs tmpfs /srv/data/below');
    const readState = () =>
      readOnAll('cat /run/nginx.pid /root/app.log /root/notified; findmnt -R /srv/data');
    const before = await readState();
    const output = await runWithoutLoss('/root/new', 'migrate.sh');
    expect(await readState(), output).toEqual(before);
  });

  it('keeps the VIP if another node lacks the configuration of nginx', async () => {
    const pings = await pingDuring(cluster, 'nginx.conf is missing on lb2', [vip], async () => {
      await cluster.run('lb2', 'kill "$(</run/nginx.pid)"; mv /etc/nginx/nginx.conf /root');
      await waitUntil('the start of nginx has failed on lb2', 60, async () =>
        /proxy.start.* on lb2/.test(await cluster.run('lb1', 'crm_mon -1')),
      );
      await cluster.run('lb1', 'crm_resource --wait');
    });
    expect(pings.map(summarizePings)).toEqual([buildNoLossSummary(vip, 'lb1')]);
    await cluster.run('lb2', 'mv /root/nginx.conf /etc/nginx');
    await cleanUpAndFailBack();
  });

  it('returns the VIP to the old node if a nested mount on the new node blocks the file system', async () => {
    await cluster.run('lb2', 'mkdir /srv/data/below; mount -t tmpfs tmpfs /srv/data/below');
    await cluster.run('lb1', 'crm_resource --move -r WEB -N lb2; crm_resource --wait');
    expect(await cluster.run('lb1', 'crm_mon -1')).toMatch(/data.start.* on lb2/);
    expect(await cluster.findNodesWithAddress(vip)).toEqual(['lb1']);
    await cluster.run('lb2', 'umount /srv/data/below; crm_resource --clear -r WEB');
    await cleanUpAndFailBack();
  });

  it.each([
    [
      'is started by hand while Pacemaker stops it',
      `crm_standby --update on
      timeout 40 bash -c 'until crm_mon -1 | grep -q "app.stop.* on lb1"; do
        for _ in {1..20}; do systemctl --no-block start app; sleep 0.05; done
      done'`,
    ],
    ['needs longer to stop than Pacemaker waits', 'touch /run/slow; crm_standby --update on'],
  ])('fails over if a unit %s, and never runs that unit on two nodes', async (_, command) => {
    await cluster.runOnAll(': >/root/app.log');
    await cluster.run('lb1', command);
    await expectFailover();
    const events = (await readOnAll('cat /root/app.log')).join('').split('\n').filter(Boolean).sort();
    expect(events.slice(-2).map((line) => line.replace(/^\d+ /, ''))).toEqual(['lb1 stop', 'lb2 start']);
    await cluster.run('lb1', 'rm -f /run/slow');
    await cleanUpAndFailBack();
  });

  it('moves a VIP whose untracked interface is deleted', async () => {
    const beganAtMs = Date.now();
    await cluster.run('lb1', 'ip link del eth1');
    await waitForVipOnNode(cluster, vipOnEth1, 'lb2');
    printLine(`an untracked interface is deleted: lb2 has the VIP after ${Date.now() - beganAtMs} ms`);
    await cluster.run('lb1', 'ip link add eth1 up type veth peer name far1; ip link set far1 up');
    await cleanUpAndFailBack();
  });

  it('is rolled back without a lost ping', () => runWithoutLoss('/root/new', 'rollback.sh'));
});
