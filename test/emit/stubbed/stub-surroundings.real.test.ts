// Tests how migrate.sh handles the environment of Keepalived on a node: its systemd unit, its track and notify scripts,
// and other software that uses Corosync.
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpInstance } from '../../vrrp-instance.ts';
import { samplePlans } from '../sample-plans.ts';
import { StubCorosyncCluster } from '../worlds/corosync-world.ts';
import { ReactingWorld } from '../worlds/reacting-world.ts';
import type { StubWorld } from '../worlds/stub-world.ts';

const worlds: StubWorld[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

function registerForCleanup<World extends StubWorld>(world: World): World {
  worlds.push(world);
  return world;
}

const pair = samplePlans['pair'] as Plan;
const runPreflight = (world: StubWorld) =>
  world.runScript('migrate.sh', ['--step', 'preflight', '--no-rollback']);
const extractWarningsForLb1 = (output: string) => output.match(/(?<=^(?:!!|Warning:) lb1: ).*/gm) ?? [];

function buildTwoConfigurations(before: string, lines: readonly string[], address = '192.0.2.50/24') {
  const buildKeepalivedConf = (priority: number) =>
    before + renderVrrpInstance({ priority, lines, addresses: [address] });
  return { lb1: buildKeepalivedConf(150), lb2: buildKeepalivedConf(100) };
}

const buildTwoNodePlan = (...parts: Parameters<typeof buildTwoConfigurations>): Plan =>
  planNodes(buildTwoConfigurations(...parts)).plan;

describe('preflight', () => {
  it('reports what a drop-in adds to keepalived.service, without the values of its variables', () => {
    const world = registerForCleanup(new StubCorosyncCluster(pair));
    const unit = `# /lib/systemd/system/keepalived.service
Wants=packaged.service
Environment=PACKAGED=1
# /etc/systemd/system/keepalived.service.d/site.conf
Wants=route-reader.service
Environment=FLOATING_IPS=198.51.100.9 "TOKEN=top secret"
ExecStopPost=
ExecStopPost=/usr/local/bin/release --key secret`;
    world.writeFile('hook', `if [[ "$name $1" == 'systemctl cat' ]]; then echo '${unit}'; fi\n`);
    world.writeFile('route-reader.service', 'LoadState=loaded\nUnitFileState=disabled\n');
    const { status, output } = runPreflight(world);
    // Preflight also runs the plan's check, whose result depends on whether this machine runs haproxy.
    expect(extractWarningsForLb1(output).filter((text) => !text.startsWith('chk_haproxy '))).toEqual([
      expect.stringMatching(/has ExecStopPost=\/usr\/local\/bin\/release, /),
      expect.stringMatching(/starts route-reader\.service .*systemctl enable route-reader\.service$/),
      expect.stringMatching(/sets FLOATING_IPS TOKEN\. .*\/etc\/kp2pcm\/environment/),
    ]);
    expect(output).not.toContain('secret');
    expect(status).toBe(1);
  });

  const id = '0123456789ab'.padEnd(64, 'c');
  it.each([
    [
      'a Docker container',
      `/system.slice/docker-${id}.scope`,
      /in the container 0123456789ab .* Move Keepalived to the host/,
    ],
    [
      'a Podman container',
      `/system.slice/ceph@keepalived.service/libpod-payload-${id}`,
      /container 0123456789ab .*ceph@keep/,
    ],
    [
      'a systemd unit with another name',
      '/system.slice/vrrp.service',
      /in vrrp\.service\. .* set KEEPALIVED_UNIT=vrrp\.service/,
    ],
  ])('stops with a single message if Keepalived runs in %s', (_, group, message) => {
    const world = registerForCleanup(new StubCorosyncCluster(pair));
    world.writeFile('process/cgroup', `0::${group}\n`);
    world.writeFile('keepalived-processes', `..${world.folder}/process\n`);
    world.writeFile('unit', 'LoadState=not-found\nActiveState=inactive\n');
    world.writeFile('vrrp.service', 'ExecStart={ path=/usr/sbin/keepalived }\n');
    const { status, output } = runPreflight(world);
    expect(extractWarningsForLb1(output)).toEqual([expect.stringMatching(message)]);
    expect(status).toBe(1);
  });
});

describe('preflight, on a node that has Corosync without Pacemaker,', () => {
  it('stops on a Proxmox VE host', () => {
    const world = registerForCleanup(new StubCorosyncCluster(pair));
    world.writeCorosyncFiles({ name: 'homelab' });
    world.writeFile('etc/lb1/pve/.version', '');
    const { status, output } = runPreflight(world);
    expect(extractWarningsForLb1(output)).toEqual([
      expect.stringContaining('Its Corosync belongs to the hypervisor'),
    ]);
    expect(status).toBe(1);
  });

  it('stops if Pacemaker has never run with the existing corosync.conf', () => {
    const world = registerForCleanup(new ReactingWorld(pair));
    world.writeCorosyncFiles({ name: 'sheepdog' });
    const { status, output } = runPreflight(world);
    expect(extractWarningsForLb1(output)).toEqual([expect.stringContaining('Pacemaker has never run here')]);
    expect(status).toBe(1);
  });
});

describe('preflight, for a track script that the VIP depends on,', () => {
  function runPreflightWithTrackScript(text: string) {
    const files = registerForCleanup(new StubCorosyncCluster(pair));
    files.writeFile('check', text);
    const path = join(files.folder, 'check');
    chmodSync(path, 0o755);
    const script = `vrrp_script chk {\nscript ${path}\nuser root\n}\n`;
    const configurations = buildTwoConfigurations(script, ['track_script {', 'chk', '}']);
    const world = registerForCleanup(new ReactingWorld(planNodes(configurations).plan));
    for (const [node, configuration] of Object.entries(configurations))
      world.writeFile(`etc/${node}/keepalived.conf`, configuration);
    const { status, output } = runPreflight(world);
    return { status, warnings: extractWarningsForLb1(output) };
  }

  it.each([
    [
      'stops if the script fails in a clean environment',
      '#!/bin/sh\n[ -n "$STUB_WORLD" ]\n',
      1,
      /exits with status 1 as root, so Pacemaker would stop the VIPs/,
    ],
    ['warns if the script has no #! line', 'exit 1\n', 0, /does not begin with #!, so it has never run/],
    [
      'warns if the script has Windows line endings',
      '#!/bin/sh\r\nexit 1\r\n',
      0,
      /has Windows line endings/,
    ],
  ])('%s', (_, text, status, message) => {
    expect(runPreflightWithTrackScript(text)).toEqual({ status, warnings: [expect.stringMatching(message)] });
  });

  it('stops if the script tests whether Keepalived runs, and reports each line once', () => {
    expect(
      runPreflightWithTrackScript('#!/bin/sh\npidof keepalived || true\ngrep -q keepalived /etc/motd\n'),
    ).toEqual({
      status: 1,
      warnings: [
        expect.stringMatching(/:3 names Keepalived/),
        expect.stringMatching(/tests whether Keepalived runs \(\S+\/check:2\)\. After/),
      ],
    });
  });

  it('prints no warning if the script succeeds', () => {
    expect(runPreflightWithTrackScript('#!/bin/sh\n')).toEqual({ status: 0, warnings: [] });
  });
});

describe('migrate.sh', () => {
  it('does not offer or accept --accept-moves if Pacemaker would stop a VIP', () => {
    const world = registerForCleanup(new StubCorosyncCluster(pair));
    world.writeFile('maintenance-mode', 'true\n');
    world.writeFile('work/backup/SHA256SUMS', 'sums\n');
    world.writeFile('simulation', '  * Stop       VI_1_ip1     ( lb1 )  due to node availability\n');
    const { status, output } = world.runScript('migrate.sh', [
      '--step',
      'cutover',
      '--yes',
      '--accept-moves',
    ]);
    expect(output).toContain('Pacemaker would stop a VIP');
    expect(output).not.toContain('--accept-moves');
    expect(world.listChangingCommands()).toEqual([]);
    expect(status).toBe(1);
  });

  it('lets systemd restart Corosync in a cluster without fencing, until the rollback', () => {
    const world = registerForCleanup(new ReactingWorld(buildTwoNodePlan('', [])));
    const dropIn = 'files/lb2/etc/systemd/system/corosync.service.d/kp2pcm.conf';
    world.writeFile('stonith-enabled', 'false\n');
    expect(world.runScript('migrate.sh', ['--yes'])).toMatchObject({ status: 0 });
    expect(world.readFile(dropIn)).toContain('Restart=on-failure');
    expect(world.runScript('rollback.sh', ['--yes'])).toMatchObject({ status: 0 });
    expect(world.readFile(dropIn)).toBeUndefined();
  });

  it.each([
    ['fencing: {devices: {switch: {kind: xvm, nodes: [lb1, lb2]}}}', true],
    ['fencing: none', false],
  ])('with `%s`, Corosync waits after a quick boot: %s', (settings, waits) => {
    const { plan } = planNodes(buildTwoConfigurations('', []), { companion: parseCompanion(settings) });
    const { output } = registerForCleanup(new ReactingWorld(plan)).callScriptFunctions(
      'migrate.sh',
      'print_planned_corosync_drop_in',
    );
    expect(output).toContain('Wants=kp2pcm-own-address.service');
    expect(output.includes('$$(ps -o etimes= -p 1) -lt 9 ]')).toBe(waits);
  });

  it('removes allow-migrate from the resources of the plan, and from no others, if Pacemaker is too old', () => {
    const buildKeepalivedConf = (priority: number) =>
      renderVrrpInstance({ name: 'V', priority, addresses: ['192.0.2.50/24'] });
    const world = registerForCleanup(
      new StubCorosyncCluster(
        planNodes({ lb1: buildKeepalivedConf(150), lb2: buildKeepalivedConf(100) }, { agents: 'fast' }).plan,
      ),
    );
    const buildAllowMigrateXml = (id: string) =>
      `<nvpair id="${id}-meta_attributes-allow-migrate" name="allow-migrate" value="true"/>\n`;
    world.writeFile('new.xml', buildAllowMigrateXml('ip-V') + buildAllowMigrateXml('vm'));
    const commands =
      'set_reachable_nodes lb1; changing=no; disable_unsafe_live_migration "$STUB_WORLD/new.xml"';
    world.callScriptFunctions('migrate.sh', `export STUB_PACEMAKER=2.0.3; ${commands}`);
    expect(world.readFile('new.xml')).toBe(buildAllowMigrateXml('vm'));
  });

  it.each([
    ['<parameter name="nodad">', true],
    ['<parameter name="ip">', false],
  ])('sets nodad=true only if the installed IPaddr2 declares that parameter: %s', (agent, hasParameter) => {
    const world = registerForCleanup(new StubCorosyncCluster(buildTwoNodePlan('', [], '2001:db8::50/64')));
    world.writeFile('ocf/resource.d/heartbeat/IPaddr2', agent);
    world.writeFile('ocf/lib/heartbeat/ocf-directories', 'HA_BIN=/nowhere\n');
    const commands =
      'changing=no; set_reachable_nodes lb1; check_ipv6_announcements; for_each_pcs_or_cibadmin_command plan queue_plan_command';
    const { output } = world.callScriptFunctions('migrate.sh', `OCF_ROOT=$STUB_WORLD/ocf; ${commands}`);
    expect(output.includes('nodad=true')).toBe(hasParameter);
    expect(output).toContain('there is no /nowhere/send_ua');
  });
});

describe('for a plan with notify scripts,', () => {
  const plan = buildTwoNodePlan('', ['notify_master /bin/true', 'notify_backup /bin/false']);
  const hideScripts =
    'this_node=lb1; set_reachable_nodes lb1 lb2; collect_node_facts; suppress_notify_scripts_at_start';

  it('preflight stops at a long-running process that would die with Keepalived, and names a daemon that would survive', () => {
    const processes = "printf '%s\\n' 'script 10 60 openvpn' 'script 11 0 check.sh' 'daemon 12 60 nginx'";
    const commands = `node_list_keepalived_descendants() { ${processes}; }; node_report_long_running_scripts unit`;
    const { output } = registerForCleanup(new StubCorosyncCluster(plan)).callScriptFunctions(
      'migrate.sh',
      commands,
    );
    expect(output.trim().split('\n')).toEqual([
      expect.stringMatching(/^say nginx \(process 12\) .* keeps running/),
      expect.stringMatching(/^problem openvpn \(process 10\) .* would die with it/),
    ]);
  });

  it.each([
    ['reloads Keepalived if the VIP has stayed', 'lb1', 'reload'],
    ['restarts Keepalived if the VIP has moved', 'lb2', 'restart'],
  ])(
    'rollback.sh starts Keepalived without them, even those in included files, and then %s',
    (_, activeNode, action) => {
      const world = registerForCleanup(new StubCorosyncCluster(plan));
      world.setKeepalivedUnitState('inactive', 'disabled');
      world.writeFile('etc/lb1/keepalived.conf', 'notify_master a\ninclude *.inc\n');
      world.writeFile('etc/lb1/more.inc', '  @lb1 notify_backup b\nnotify_stop c\n');
      world.writeFile('moved', world.formatVipsOnNode(activeNode));
      const commands = `${hideScripts}; cat "$STUB_WORLD"/quiet-lb1/[12]
      cp "$STUB_WORLD/moved" "$STUB_WORLD/addresses"; restore_notify_scripts`;
      const { output } = world.callScriptFunctions('rollback.sh', commands);
      expect(output).toContain('\n\ninclude *.inc\n\nnotify_stop c\n');
      expect(world.listCalls('mount').map(({ node }) => node)).toEqual(['lb1', 'lb1']);
      expect(world.listCalls('systemctl').map(({ words }) => words.join(' '))).toContain(
        `${action} keepalived.service`,
      );
      expect(world.readFile('quiet-lb1/files')).toBeUndefined();
    },
  );

  it.each([
    ['hides the notify scripts if no earlier attempt', 'true', ['lb1']],
    [
      'lets notify_master run if an earlier attempt',
      'run_synchronized_on_nodes 1 lb1 node_start_keepalived_when_all_ready keepalived.service 1',
      [],
    ],
  ])('a continued rollback %s has started Keepalived', (_, attempt, hiddenOn) => {
    const world = registerForCleanup(new StubCorosyncCluster(plan));
    world.writeFile('etc/lb1/keepalived.conf', 'notify_master a\n');
    world.writeFile('undo-lb1', '# 192.0.2.50\n');
    world.callScriptFunctions('rollback.sh', attempt);
    world.setKeepalivedUnitState('inactive', 'disabled');
    const { output } = world.callScriptFunctions('rollback.sh', hideScripts);
    expect(world.listCalls('mount').map(({ node }) => node)).toEqual(hiddenOn);
    expect(output.includes('Warning: Keepalived starts again on lb1')).toBe(hiddenOn.length === 0);
  });

  it.each([
    ['only reloads Keepalived if a VIP is down that keepalived.conf does not mention', '()', 'reload'],
    [
      'restarts Keepalived if a VIP is down that keepalived.conf mentions',
      '($(list_vips_on_node lb1))',
      'restart',
    ],
  ])('rollback.sh %s', (_, named, action) => {
    const world = registerForCleanup(new StubCorosyncCluster(plan));
    world.setKeepalivedUnitState('inactive', 'disabled');
    world.writeFile('etc/lb1/keepalived.conf', 'notify_master a\n');
    const commands = `${hideScripts}; named_vips=${named}; : >"$STUB_WORLD/addresses"; restore_notify_scripts`;
    world.callScriptFunctions('rollback.sh', commands);
    const actions = world.listCalls('systemctl').map(({ words }) => words[0]);
    expect(actions.filter((word) => word === 'reload' || word === 'restart')).toEqual([action]);
  });

  it('rollback.sh suppresses none of them, and warns, if one comes from a $ definition', () => {
    const world = registerForCleanup(new StubCorosyncCluster(plan));
    world.setKeepalivedUnitState('inactive', 'disabled');
    world.writeFile('etc/lb1/keepalived.conf', '$DOWN=notify_backup b\nnotify_master a\n$DOWN\n');
    expect(world.callScriptFunctions('rollback.sh', hideScripts).output).toContain(
      'notify scripts when it starts on lb1',
    );
    expect(world.listCalls('mount')).toEqual([]);
  });
});
