import { afterEach, describe, expect, it } from 'vitest';
import { samplePlans } from '../sample-plans.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const worlds: StubWorld[] = [];

/** Returns two simulated nodes on which Keepalived runs. lb1 holds the VIPs. */
function simulateTwoNodes(): StubWorld {
  const plan = samplePlans['pair'];
  if (!plan) throw new Error('no sample plan');
  const world = new StubWorld(plan);
  worlds.push(world);
  return world;
}

afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

const listChangingCalls = (world: StubWorld) =>
  world
    .listCalls()
    .filter(
      ({ program, words: [first, ...rest] }) =>
        (program === 'systemctl' && /^(?:start|stop|enable|disable|kill)$/.test(first ?? '')) ||
        (program === 'pcs' && rest.includes('set')) ||
        (program === 'ip' && /^(?:add|del)$/.test(rest[0] ?? '')),
    );

const buildStatusWithOnlineNodes = (...names: readonly string[]) =>
  `<x>${names.map((name) => `\n<node name="${name}" id="1" online="true"/>`).join('')}\n</x>`;

describe('migrate.sh refuses', () => {
  it.each(['--dry.run', '--dry_run', '--.*'])('the mistyped option %s', (option) => {
    const world = simulateTwoNodes();
    expect(world.runScript('migrate.sh', [option, '--yes']).status).toBe(2);
    expect(world.listCalls()).toEqual([]);
  });

  it('to run while a kp2pcm script runs on another node, and so does rollback.sh', () => {
    const world = simulateTwoNodes();
    world.writeFile('locked', '');
    for (const script of ['migrate.sh', 'rollback.sh']) {
      // Make the script recognise the lock as its own only on lb1. All simulated nodes share one lock file, so the
      // script would otherwise find its own token on lb2 too.
      world.editScript(script, /\$\(<"\$1"\) == "\$2"/, '$STUB_NODE == lb1');
      const { status, output } = world.runScript(script, ['--yes']);
      expect(output).toMatch(/Another kp2pcm script is running on lb2\. Nothing has been changed/);
      expect(status).toBe(1);
    }
    expect(listChangingCalls(world)).toEqual([]);
  });

  it('a node that holds VIPs although keepalived.service does not run there', () => {
    const world = simulateTwoNodes();
    world.setKeepalivedUnitState('inactive', 'disabled');
    const { status, output } = world.runScript('migrate.sh', ['--step', 'preflight']);
    expect(output).toMatch(/lb1 holds VIPs, but keepalived\.service does not run there/);
    expect(status).toBe(1);
  });

  it('a Keepalived process that runs outside of keepalived.service', () => {
    const world = simulateTwoNodes();
    world.writeFile('keepalived-processes', `${process.pid}\n`);
    const { status, output } = world.runScript('migrate.sh', ['--step', 'preflight']);
    expect(output).toMatch(/lb1: a Keepalived runs outside of keepalived\.service, process \d+/);
    expect(status).toBe(1);
  });

  it('to begin a cutover if Keepalived runs on no node', () => {
    const world = simulateTwoNodes();
    world.writeFile('maintenance-mode', 'true\n');
    world.writeFile('work/backup/SHA256SUMS', 'of nothing\n');
    world.setKeepalivedUnitState('inactive', 'disabled');
    const { status, output } = world.runScript('migrate.sh', ['--step', 'cutover', '--yes']);
    expect(output).toMatch(/keepalived\.service does not run on any node\. Find out what holds the VIPs/);
    expect(status).toBe(1);
    expect(world.listCalls('pcs').filter(({ words }) => words[0] === 'property')).toEqual([]);
  });

  it('a cutover without a backup', () => {
    const world = simulateTwoNodes();
    world.writeFile('maintenance-mode', 'true\n');
    const { status, output } = world.runScript('migrate.sh', ['--step', 'cutover', '--yes']);
    expect(output).toMatch(/rollback\.sh needs a backup in .* Run --step backup/);
    expect(status).toBe(1);
    expect(listChangingCalls(world)).toEqual([]);
  });

  it('to push the configuration if crm_simulate fails to predict what would move', () => {
    const world = simulateTwoNodes();
    world.writeFile('no-simulation', '');
    const { status, output } = world.runScript('migrate.sh', ['--step', 'configure', '--yes']);
    expect(output).toMatch(/Unknown: crm_simulate has failed/);
    expect(status).toBe(1);
  });
});

describe('migrate.sh after the cutover', () => {
  it('stops with the VIPs up if Pacemaker would move them, and continues with --accept-moves', () => {
    const world = simulateTwoNodes();
    world.setKeepalivedUnitState('inactive', 'disabled');
    world.writeFile('simulation', ' * Move       VI_1_ip1     ( lb2 -> lb1 )\n');
    const countCutoverConstraintRemovals = () =>
      world
        .listCalls('cibadmin')
        .filter(({ words }) => words[0] === '--delete-all' && /kp-cutover/.test(words[3] ?? '')).length;
    const refusedRun = world.runScript('migrate.sh', ['--step', 'cutover', '--yes']);
    expect(refusedRun.output).toMatch(
      /The VIPs are up and stay where they are\. To let them move: .*--accept-moves/,
    );
    const before = countCutoverConstraintRemovals();
    const { status, output } = world.runScript('migrate.sh', [
      '--step',
      'cutover',
      '--yes',
      '--accept-moves',
    ]);
    expect(output).toMatch(/Pacemaker take the actions above.*\(--accept-moves\)/);
    expect(status).toBe(0);
    expect(countCutoverConstraintRemovals() - before).toBe(1);
  });
});

describe('migrate.sh in a cluster with more nodes than the plan has', () => {
  it('bans its resources from the other nodes, and keeps the cluster properties', () => {
    const world = simulateTwoNodes();
    world.writeFile('status', buildStatusWithOnlineNodes('lb1', 'lb2', 'db1'));
    const { output } = world.runScript('migrate.sh', ['--step', 'configure', '--yes']);
    expect(output).toMatch(/The cluster has other nodes \(db1\), so its properties are kept/);
    const other = simulateTwoNodes();
    // Repeat the test with more nodes outside the plan. far1 and guest1 represent Pacemaker Remote nodes.
    other.writeFile('status', buildStatusWithOnlineNodes('lb1', 'lb2', 'db1', 'far1', 'guest1'));
    other.runScript('migrate.sh', ['--step', 'configure', '--yes']);
    const more = other.readFile('work/migrate.log');
    for (const name of ['db1', 'far1', 'guest1']) expect(more).toContain(`location VI_1 avoids ${name}\n`);
    const offline = world.listCalls('pcs').map(({ words }) => words.filter((_, index) => index > 1));
    expect(offline).toContainEqual(['constraint', 'location', 'VI_1', 'avoids', 'db1']);
    expect(offline.filter((words) => words.includes('lb2') && words.includes('avoids'))).toEqual([]);
    expect(offline.filter(([noun]) => noun === 'property')).toHaveLength(0);
  });
});

describe('rollback.sh', () => {
  it('refuses --without for an unreachable node that is still a member of the cluster', () => {
    const world = simulateTwoNodes();
    world.writeFile('unreachable', 'lb2\n');
    world.writeFile('status', buildStatusWithOnlineNodes('lb1', 'lb2'));
    const { status, output } = world.runScript('rollback.sh', ['--yes', '--without', 'lb2']);
    expect(output).toMatch(/lb2 cannot be reached, but is still a member of the cluster/);
    expect(status).toBe(1);
    expect(listChangingCalls(world)).toEqual([]);
  });

  it('skips an unreachable node only with --without, records that node, and keeps the cluster running', () => {
    const world = simulateTwoNodes();
    for (const marker of ['made-cluster', 'cutover-begun']) world.writeFile(`work/${marker}`, '');
    world.writeFile('unreachable', 'lb2\n');
    world.writeFile('status', buildStatusWithOnlineNodes('lb1'));
    const refused = world.runScript('rollback.sh', ['--yes']);
    expect(refused.output).toMatch(/roll back with --without lb2\. Nothing has been changed/);
    expect(refused.status).toBe(1);
    expect(listChangingCalls(world)).toEqual([]);
    expect(world.runScript('rollback.sh', ['--yes', '--without', 'lb2', '--destroy-cluster']).status).toBe(1);
    expect(listChangingCalls(world)).toEqual([]);
    const { status, output } = world.runScript('rollback.sh', ['--yes', '--without', 'lb2']);
    expect(output).toMatch(/lb2 was left out\. The cluster keeps running on the other nodes/);
    expect(output).not.toMatch(/The cluster is stopped/);
    expect(status).toBe(0);
    expect(world.readFile('work/left-out')).toBe('lb2 \n');
    expect(world.runScript('rollback.sh', ['--without', 'lb3']).status).toBe(2);
  });

  it('fails if a temporary copy of a VIP stays on lo, even if Keepalived was already running', () => {
    const world = simulateTwoNodes();
    world.writeFile('addresses', 'lb1 192.0.2.50 eth0 24\nlb1 192.0.2.51 eth0 32\nlb1 192.0.2.50 lo 32\n');
    const { status, output } = world.runScript('rollback.sh', ['--yes', '--keep-cluster']);
    expect(world.listCalls('ip')).toContainEqual({
      node: 'lb1',
      program: 'ip',
      words: ['addr', 'del', '192.0.2.50/32', 'dev', 'lo'],
    });
    // Expect rollback.sh to fail, because the `ip` stub never really removes the placeholder address from lo.
    expect(output).toMatch(/192\.0\.2\.50 is on lb1 and lo of lb1[\s\S]*Check Keepalived: journalctl/);
    expect(status).toBe(1);
  });

  it('stops the cluster after an interrupted removal of the plan, and the next migrate.sh finishes the removal', () => {
    const world = simulateTwoNodes();
    world.writeFile('maintenance-mode', 'true\n');
    for (const marker of ['made-cluster', 'pushed', 'holding-still', 'removing-plan'])
      world.writeFile(`work/${marker}`, '');
    expect(world.runScript('rollback.sh', ['--yes']).output).toMatch(/The cluster is stopped/);
    const configured = world.runScript('migrate.sh', ['--step', 'configure', '--yes']);
    expect(configured.output).toMatch(/That plan is removed first[\s\S]*Done\./);
    expect(configured.status).toBe(0);
  });

  it('clears the history of its own resources only, and fails only if Pacemaker lists one of them as orphaned on a cluster node', () => {
    const world = simulateTwoNodes();
    world.writeFile('maintenance-mode', 'true\n');
    world.writeFile('primitives', '<primitive id="VI_1_ip1">\n<primitive id="db">\n');
    world.editScript('rollback.sh', /(node_clear_resource_history\(\)[^}]*)\{1\.\.50\}/, '$1{1..3}');
    // Build the status of a deleted resource that still runs. Pacemaker marks it `orphaned`, or `removed` since 3.0.2.
    const buildOrphanedResourceXml = (id: string, node: string, word = 'orphaned') =>
      `<resource id="${id}" role="Started" ${word}="true">\n<node name="${node}" id="1"/>\n</resource>\n`;
    const status = buildStatusWithOnlineNodes('lb1', 'lb2').replace('</x>', '');
    world.writeFile(
      'status',
      `${status}${buildOrphanedResourceXml('gone', 'lb1')}${buildOrphanedResourceXml('VI_1_ip1', 'lb9')}</x>`,
    );
    const first = world.runScript('rollback.sh', ['--yes', '--keep-cluster']);
    expect(first.status, first.output).toBe(0);
    const refreshed = world.listCalls('crm_resource').filter(({ words }) => words.includes('--refresh'));
    expect(refreshed.map(({ words }) => words)).toContainEqual(['--refresh', '--resource', 'VI_1_ip1']);
    expect(refreshed.every(({ words }) => words.includes('--resource'))).toBe(true);
    for (const word of ['orphaned', 'removed']) {
      world.writeFile('status', `${status}${buildOrphanedResourceXml('VI_1_ip1', 'lb2', word)}</x>`);
      world.writeFile('maintenance-mode', 'true\n');
      const kept = world.runScript('rollback.sh', ['--yes', '--keep-cluster']);
      expect(kept.output).toMatch(/Pacemaker still lists deleted resources as running/);
      expect(kept.status).toBe(1);
    }
  });

  it('clears manual moves before maintenance mode and before it stops the cluster, and names the other constraints added by hand', () => {
    const world = simulateTwoNodes();
    world.writeFile('pacemaker.service', 'ActiveState=active\nUnitFileState=enabled\n');
    world.writeFile('status', buildStatusWithOnlineNodes('lb1', 'lb2'));
    for (const [name, text] of [
      ['made-cluster', ''],
      ['new.xml', '<primitive id="VI_1_ip1"/>\n'],
      ['before.xml', ''],
    ] as const)
      world.writeFile(`work/${name}`, text);
    world.writeFile('primitives', '<primitive id="VI_1_ip1"/>\n');
    world.setKeepalivedUnitState('inactive', 'disabled');
    const found = ['VI_1_ip1', 'cli-ban-VI_1-on-lb2', 'mine'].map((id) => `<rsc_location id="${id}"/>`);
    world.writeFile(
      'hook',
      `if [[ "$name $*" == 'cibadmin --query --xpath '* ]]; then echo '${found.join('')}'; exit; fi\n`,
    );
    const { output } = world.runScript('rollback.sh', ['--yes']);
    expect(output).toMatch(/added to the plan by hand, and stay in the stopped cluster: mine$/m);
    const calls = world.listCalls().map(({ words }) => words.join(' '));
    const order = calls.flatMap(
      (call) => /"cli-"|maintenance-mode --update true|cluster stop --all/.exec(call) ?? [],
    );
    expect(order).toEqual(['"cli-"', 'maintenance-mode --update true', '"cli-"', 'cluster stop --all']);
  });

  it('runs to the end when its output pipe is closed', () => {
    const world = simulateTwoNodes();
    expect(world.runScriptWithClosedOutput('rollback.sh', ['--yes', '--keep-cluster']).output).toBe('0\n');
    expect(listChangingCalls(world).map(({ node, words }) => [node, ...words].join(' '))).toEqual(
      expect.arrayContaining(['lb1', 'lb2'].map((node) => `${node} enable keepalived.service`)),
    );
  });
});
