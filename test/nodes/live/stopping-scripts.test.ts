// Plays the same failures under Keepalived and in the cluster, with real scripts that stop Keepalived.
// With KP2PCM_RELEASE=CHECKOUT, that release makes the cluster, and these sources update it.
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { copyOutputToNode, requireExitStatus, runScript, runScriptOrThrow } from '../harness/bundle.ts';
import {
  buildConfigBlock,
  renderKeepalivedConf,
  type Setup,
  startKeepalived,
  waitForVipsOnNodes,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster, pause, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';

const release = process.env['KP2PCM_RELEASE'];
const vips = ['192.0.2.50', '192.0.2.51'];
const priorities = { lb1: 150, lb2: 100 };
const scripts = {
  '/etc/keepalived/web.sh': `#!/bin/bash
found=$(ps -ef | grep webserver | egrep -cv "grep| $$ ")
if [ "$found" -eq 0 ]; then systemctl stop keepalived; fi
`,
  '/etc/keepalived/cache.sh': '#!/bin/bash\n. "$(dirname "$0")/common"\npidof cacheserver || give_up\n',
  '/etc/keepalived/common': 'give_up() { /usr/bin/pkill keepalived; }\n',
  '/etc/keepalived/queue.sh': '#!/bin/sh\npidof queueserver || kill $(cat /run/keepalived.pid)\nexit 0\n',
  '/etc/keepalived/guest.sh': '#!/bin/sh\npkill keepalived\nexit 0\n',
};
const spellings = [
  ['web', 'web.sh'],
  ['cache', 'common'],
  ['queue', 'queue.sh'],
] as const;
const defineCheck = (name: string, interpreter = '', user = 'root') =>
  buildConfigBlock(
    `vrrp_script ${name}`,
    `script "${interpreter}/etc/keepalived/${name}.sh"`,
    ...['interval 3', 'timeout 10', 'weight -2', `user ${user}`],
  );
const tracking = buildConfigBlock('track_script', 'web', 'cache', 'queue', 'guest');
const setup: Setup = {
  lines: [
    defineCheck('web'),
    defineCheck('cache', '/bin/bash '),
    defineCheck('queue'),
    defineCheck('guest', '', 'hacluster'),
  ].flat(),
  instances: [
    { name: 'WEB', routerId: 51, addresses: [`${vips[0]}/24`], priorities, lines: tracking },
    { name: 'MAIL', routerId: 52, addresses: [`${vips[1]}/24`], priorities },
  ],
};

/** At boot, each server waits until the test lets it go on. Keepalived's unit waits for the servers. */
const installServers = `for name in web cache queue; do
    install /usr/bin/sleep /usr/local/bin/\${name}server
    printf '%s\\n' '[Service]' 'ExecStartPre=sh -c "until test -e /run/go-on; do sleep 1; done"' TimeoutStartSec=0 \\
      "ExecStart=/usr/local/bin/\${name}server infinity" '[Install]' WantedBy=multi-user.target >/etc/systemd/system/$name.service
  done
  mkdir -p /etc/systemd/system/keepalived.service.d
  printf '%s\\n' '[Unit]' 'After=web.service cache.service queue.service' >/etc/systemd/system/keepalived.service.d/late.conf
  touch /run/go-on
  systemctl --quiet enable --now web cache queue`;

describe.skipIf(!canRunClusterTests())('with checks that stop Keepalived,', () => {
  const directory = mkdtempSync(join(tmpdir(), 'kp2pcm-stops-'));
  let cluster: LiveCluster;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`stops-${process.pid}`, ['lb1', 'lb2']);
    for (const node of cluster.nodes) {
      const configuration = renderKeepalivedConf(setup, node);
      for (const [path, text] of Object.entries(scripts)) {
        await cluster.writeFile(node, path, text, '755');
        mkdirSync(dirname(join(directory, node, path)), { recursive: true });
        writeFileSync(join(directory, node, path), text);
      }
      for (const path of [`${node}.conf`, `${node}/etc/keepalived/keepalived.conf`])
        writeFileSync(join(directory, path), configuration);
    }
    await cluster.runOnAll('mv /etc/keepalived/web.sh /etc/ && ln -s /etc/web.sh /etc/keepalived/');
    await cluster.runOnAll(installServers);
    await startKeepalived(cluster, setup);
  });
  afterAll(async () => {
    await cluster?.destroy();
    rmSync(directory, { recursive: true });
  });

  function upload(inputs: readonly string[], checkout = process.cwd()): Promise<void> {
    const command = [join(checkout, 'dist/kp2pcm.cjs'), ...inputs];
    const text = execFileSync(process.execPath, command, { cwd: directory, encoding: 'utf8', stdio: 'pipe' });
    return copyOutputToNode(cluster, 'lb1', [{ name: 'migrate.sh', text, executable: true }]);
  }

  const storedScripts = '/var/lib/kp2pcm/live/scripts';
  const runCheck = () => runScript(cluster, 'lb1', `${storedScripts}/check.sh`);
  const waitForVipsOn = (node: string) =>
    waitForVipsOnNodes(cluster, new Map(vips.map((vip) => [vip, node])));
  const succeeds = async (node: string, command: string) =>
    (await cluster.tryRun(node, command)).status === 0;
  const waitForCommand = (node: string, command: string) =>
    waitUntil(command, 120, () => succeeds(node, command));
  const isOnStandby = 'crm_standby --query --quiet | grep -qvx off';

  async function expectNoLoss(holder: string, action: () => Promise<unknown>): Promise<void> {
    const results = await pingDuring(cluster, 'script', vips, action);
    expect(results.map(summarizePings)).toEqual(vips.map((vip) => buildNoLossSummary(vip, holder)));
  }

  async function expectNodeToStayOut(unit: string): Promise<void> {
    await cluster.run('lb1', `systemctl stop ${unit}`);
    await waitForVipsOn('lb2');
    await cluster.run('lb1', `systemctl start ${unit}`);
    await pause(8000);
    const holders = await cluster.mapAddressesToNodes();
    expect(vips.map((vip) => holders.get(vip))).toEqual([['lb2'], ['lb2']]);
  }

  /** Takes both nodes out, and reboots them. Their servers start only after `isLate` has succeeded. */
  async function expectRebootToLetNodesIn(isOut: string, isLate: string): Promise<void> {
    await cluster.runOnAll('systemctl stop web');
    for (const node of cluster.nodes) await waitForCommand(node, isOut);
    await Promise.all(cluster.nodes.map((node) => cluster.powerOff(node)));
    await Promise.all(
      cluster.nodes.flatMap((node) => [
        cluster.powerOn(node),
        waitForCommand(node, `${isLate} && touch /run/go-on`),
      ]),
    );
    await waitForVipsOn('lb1');
    await waitForCommand('lb2', `! { ${isOut}; }`);
  }

  it.each(spellings)('Keepalived gives up all VIPs without %s, until a person starts it', async (unit) => {
    await expectNodeToStayOut(unit);
    await cluster.run('lb1', 'systemctl start keepalived');
    await waitForVipsOn('lb1');
  });

  it('Keepalived returns after a reboot of both nodes', () =>
    expectRebootToLetNodesIn('! pgrep -x keepalived', 'systemctl is-active ssh'));

  it('preflight stops at each stop of an unread script, and names collect', async () => {
    await upload(['lb1=lb1.conf', 'lb2=lb2.conf']);
    const output = requireExitStatus(1, await runScript(cluster, 'lb1', 'migrate.sh', '--step preflight'));
    for (const [, file] of spellings)
      expect(output).toMatch(new RegExp(`${file}:\\d stops Keepalived.* collect`));
    expect(output).toContain('guest.sh:2 tries to stop Keepalived, but runs as hacluster');
  });

  it('migrate.sh loses no probe, and gives no right to other users than root', async () => {
    if (release) {
      await upload(['lb1/', 'lb2/'], release);
      await runScriptOrThrow(cluster, 'lb1', 'migrate.sh');
    }
    await upload(['lb1/', 'lb2/']);
    await expectNoLoss('lb1', () => runScriptOrThrow(cluster, 'lb1', 'migrate.sh'));
    await cluster.run('lb1', 'crm_attribute --name load-threshold --update 0%');
    expect(await succeeds('lb1', 'runuser -u hacluster -- /usr/local/sbin/kp2pcm-standby --by=x')).toBe(
      false,
    );
  });

  it.each(spellings)(
    'the cluster moves all VIPs without %s, until a person does as check.sh says',
    async (unit, file) => {
      await expectNodeToStayOut(unit);
      const output = requireExitStatus(1, await runCheck());
      expect(output).toContain(`lb1 is on standby, because /etc/keepalived/${file} took it out`);
      await cluster.run('lb2', /When it is ready, run: (.*)/.exec(output)?.[1] ?? 'false');
      await waitForVipsOn('lb1');
    },
  );

  it('the cluster returns after a reboot of both nodes, although the checks run before the servers', () =>
    expectRebootToLetNodesIn(
      isOnStandby,
      'journalctl -t kp2pcm | tail -n 1 | grep "has put" && journalctl -t kp2pcm | grep "has booted"',
    ));

  it('a reboot does not end the standby of an administrator', async () => {
    await cluster.run('lb1', 'pcs node standby lb2');
    await cluster.powerOff('lb2');
    await Promise.all([
      cluster.powerOn('lb2'),
      waitForCommand('lb2', 'systemctl is-active pacemaker && touch /run/go-on'),
    ]);
    await waitForCommand('lb2', '! systemctl is-active kp2pcm-unstandby');
    expect(await succeeds('lb2', isOnStandby)).toBe(true);
    await cluster.run('lb1', 'pcs node unstandby lb2');
  });

  it('check.sh notices an edit of the original', async () => {
    await cluster.run('lb2', 'echo true >>/etc/keepalived/web.sh');
    expect(requireExitStatus(1, await runCheck())).toContain('web.sh on lb2 no longer matches');
    await cluster.run('lb2', "sed -i '$d' /etc/web.sh");
  });

  it('a restart of the cluster and the rollback both leave the node out', async () => {
    await cluster.run('lb1', 'systemctl stop web');
    await waitForVipsOn('lb2');
    await cluster.run('lb1', 'systemctl start web; systemctl restart pacemaker');
    await waitForCommand('lb1', '! systemctl is-active kp2pcm-unstandby');
    expect(await succeeds('lb1', isOnStandby)).toBe(true);
    let output = '';
    await expectNoLoss('lb2', async () => {
      output = await runScriptOrThrow(cluster, 'lb1', `${storedScripts}/rollback.sh`);
    });
    expect(
      await cluster.run('lb1', "find /etc /usr/local -name '*.kp2pcm' -o -name 'kp2pcm-*standby*'"),
    ).toBe('');
    await cluster.run('lb1', /taken lb1 out.* run there: (.*)/.exec(output)?.[1] ?? 'false');
    await waitForVipsOn('lb1');
    await expectNodeToStayOut('web');
  });
});
