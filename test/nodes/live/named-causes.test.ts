// One pair with a quorum device goes through many faults. For each, check.sh must begin with the cause, and the command
// in its second line must repair the cluster.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { generateOutputFiles } from '../harness/bundle.ts';
import {
  buildConfigBlock,
  type Setup,
  startKeepalived,
  waitForVipOnNode,
} from '../harness/keepalived-nodes.ts';
import { waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { clusterPassword, Workstation } from '../harness/workstation.ts';
import { printLine } from '../prove/watch.ts';
import {
  DevicePair,
  installedScripts,
  pair,
  readCommandsOfManual,
  vipOfLb1,
  vipOfLb2,
} from './device-pair.ts';
import { setup as withoutCheck } from './setups/active-active-setup.ts';

const checkScript =
  '#!/bin/sh\nif [ -e /run/bad ]; then echo "the backend refuses" >/dev/stderr; exit 2; fi\n';
const setup: Setup = {
  lines: buildConfigBlock(
    'vrrp_script app',
    'script "/usr/local/bin/check-app"',
    'user nobody',
    'interval 2',
  ),
  instances: withoutCheck.instances.map((one) => ({
    ...one,
    lines: buildConfigBlock('track_script', 'app'),
  })),
};

const riskyCommand = /no-quorum-policy|expected-votes/;

/** The nodes have no mirror, so the package is put together from its installed files. */
const reinstallQdevice = `set -e; rm -rf /root/deb; mkdir -p /root/deb/DEBIAN; cd /var/lib/dpkg/info
  for name in preinst postinst prerm postrm; do cp corosync-qdevice.$name /root/deb/DEBIAN/$name; done
  for file in $(<corosync-qdevice.conffiles); do if [[ -f $file ]]; then echo $file; fi; done >/root/deb/DEBIAN/conffiles
  dpkg -s corosync-qdevice | grep -E '^(Package|Version|Architecture|Maintainer|Description):' >/root/deb/DEBIAN/control
  for file in $(dpkg -L corosync-qdevice); do if [[ -f $file ]]; then cp --parents "$file" /root/deb; fi; done
  dpkg-deb -b /root/deb /root/qdevice.deb; apt-get install -y --reinstall --allow-downgrades /root/qdevice.deb`;

describe.skipIf(!canRunClusterTests())('check.sh names the cause and a remedy that works', () => {
  let nodes: DevicePair;
  let workstation: Workstation;

  beforeAll(async () => {
    nodes = await DevicePair.boot('causes');
    workstation = new Workstation(nodes.cluster);
    await nodes.startDevice();
    for (const node of pair)
      await nodes.cluster.writeFile(node, '/usr/local/bin/check-app', checkScript, '755');
    await nodes.cluster.runOnAll(`chpasswd <<<'hacluster:${clusterPassword}'`);
    await startKeepalived(nodes.cluster, setup, pair);
    workstation.storeOutput(generateOutputFiles(setup, pair, { quorumDevice: 'lb3' }));
  });
  afterAll(() => {
    workstation?.remove();
    return nodes?.cluster.destroy();
  });

  /** Returns the output of check.sh on a node that cannot use ssh, once --brief shows the cause. */
  async function expectCause(node: string, status: string, cause: RegExp): Promise<string[]> {
    const check = async (option = '') =>
      (await nodes.run(`KP_SSH=false bash ${installedScripts}/check.sh ${option}`, node)).stdout;
    let brief = '';
    const readBrief = async () => (brief = await check('--brief'));
    await expect
      .soft(
        await waitUntil('--brief shows the cause', 60, async () =>
          new RegExp(`^${status} - ${cause.source}`).test(await readBrief()),
        ).catch(() => brief),
      )
      .toBeUndefined();
    const lines = (await check()).trimEnd().split('\n');
    printLine(`--- ${expect.getState().currentTestName}\n${brief}${lines.join('\n')}`);
    expect.soft(brief).toMatch(/^.{1,200}\n$/);
    expect.soft(brief).not.toMatch(riskyCommand);
    expect.soft(lines[0]).toMatch(new RegExp(`^NOT OK  ${cause.source}`));
    return lines;
  }

  /** Runs the command in the second line, on the machine that the line names, or else on `usualNode`. */
  async function runRemedy(lines: readonly string[], usualNode: string): Promise<void> {
    const [, node = usualNode, command = 'false'] =
      /[Rr]un(?: on (\w+)| there)?: (.*)/.exec(lines[1] ?? '') ?? [];
    await nodes.runOrFail(command, node);
  }

  async function runScriptOfRemedy(lines: readonly string[]): Promise<string> {
    const [, script = '', option] =
      /on your workstation: kp2pcm run (\S+) ?(\S+)?$/.exec(lines[1] ?? '') ?? [];
    return (await workstation.kp2pcm('run', `migration/${script}`, ...(option ? [option] : []))).stdout;
  }

  async function expectRiskyCommandLastAndRepair(lines: readonly string[]): Promise<void> {
    expect.soft(lines.filter((line) => riskyCommand.test(line))).toEqual([lines.at(-1)]);
    await runRemedy(lines, 'lb2');
    await waitForVipOnNode(nodes.cluster, vipOfLb1, 'lb2');
  }

  it('after a break in the cutover, whose rerun says that it continues', async () => {
    const migrate = ['run', 'migration/migrate.sh'];
    const broken = await workstation.runUntilBreak(migrate, /"stdin": ?"go\\n"/, { skip: 1 });
    expect(broken.stderr, broken.stdout).toContain('KP649');
    const lines = await expectCause('lb1', 'WARNING', /the cutover is half done/);
    expect.soft(lines.join('\n')).not.toContain('is down');
    const rerun = await runScriptOfRemedy(lines);
    expect.soft(rerun).toContain('This run continues the migration');
    expect.soft(rerun).not.toContain('Nothing has been changed yet');
    await nodes.waitUntilHealthy();
  });

  it('for a standby, and raises no alarm right after its end', async () => {
    await nodes.runOrFail('pcs node standby lb2');
    await runRemedy(await expectCause('lb1', 'WARNING', /lb2 is on standby/), 'lb1');
    await nodes.runOrFail(`bash ${installedScripts}/check.sh`);
  });

  it('for maintenance mode', async () => {
    await nodes.runOrFail('pcs property set maintenance-mode=true');
    await runRemedy(await expectCause('lb1', 'WARNING', /the cluster is in maintenance mode/), 'lb1');
    await nodes.waitUntilHealthy();
  });

  it('for a failing check, whose message is in a file', async () => {
    await nodes.runOrFail('touch /run/bad', 'lb2');
    const lines = await expectCause('lb1', 'WARNING', /check-app is failing on lb2/);
    const journal = await nodes.runOrFail(/there: (.*)/.exec(lines[1] ?? '')?.[1] ?? 'false', 'lb2');
    expect.soft(journal).toMatch(/the script exited with status 2; .*\nthe backend refuses/s);
    await nodes.runOrFail('rm /run/bad', 'lb2');
    await nodes.waitUntilHealthy();
  });

  it('for a corosync-qdevice that its reinstallation has stopped', async () => {
    await nodes.runOrFail(reinstallQdevice, 'lb2');
    const cause = /the quorum device lb3 does not vote for lb2, because corosync-qdevice is stopped/;
    await runRemedy(await expectCause('lb1', 'WARNING', cause), 'lb1');
    await nodes.waitUntilHealthy();
  });

  it('and the setting of the manual starts a reinstalled corosync-qdevice again', async () => {
    const [setting = 'false'] = readCommandsOfManual('operation.md', 'Upgrade packages');
    await nodes.runOrFail(setting, 'lb2');
    await nodes.runOrFail(reinstallQdevice, 'lb2');
    await nodes.runOrFail('systemctl is-active corosync-qdevice', 'lb2');
    await nodes.waitUntilHealthy();
  });

  it('for a stopped corosync-qnetd and a dead node', async () => {
    await nodes.runOrFail('systemctl stop corosync-qnetd', 'lb3');
    await nodes.cluster.powerOff('lb1');
    const cause = /the quorum device lb3 does not vote, because its corosync-qnetd does not answer/;
    await expectRiskyCommandLastAndRepair(await expectCause('lb2', 'CRITICAL', cause));
  });

  it('for a stopped corosync-qdevice and a dead node', async () => {
    await nodes.runOrFail('systemctl stop corosync-qdevice', 'lb2');
    const cause = /the quorum device lb3 does not vote for lb2, because corosync-qdevice is stopped/;
    await expectRiskyCommandLastAndRepair(await expectCause('lb2', 'CRITICAL', cause));
  });

  it('for a dead node', async () => {
    const lines = await expectCause('lb2', 'WARNING', /lb1 is offline/);
    expect.soft(lines[1]).toContain('Boot it');
    await nodes.cluster.powerOn('lb1');
    await nodes.waitUntilHealthy();
  });

  it('after a break in the rollback', async () => {
    const rollback = ['run', 'migration/rollback.sh', '--destroy-cluster'];
    await workstation.runUntilBreak(rollback, /this_node=lb2\\nnode_start_keepalived/);
    const lines = await expectCause('lb1', 'CRITICAL', /the rollback is half done/);
    expect.soft(lines.join('\n')).not.toContain('is down');
    expect(await runScriptOfRemedy(lines)).toContain('The cluster has been destroyed.');
    await waitForVipOnNode(nodes.cluster, vipOfLb2, 'lb2');
  });
});
