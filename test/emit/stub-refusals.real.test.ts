import { afterEach, describe, expect, it } from 'vitest';
import { samplePlans } from './sample-plans.ts';
import { StubWorld } from './stub-world.ts';

const worlds: StubWorld[] = [];

/** Returns two simulated nodes on which Keepalived runs. lb1 holds the VIPs. */
function pair(): StubWorld {
  const plan = samplePlans['pair'];
  if (!plan) throw new Error('no sample plan');
  const world = new StubWorld(plan);
  worlds.push(world);
  return world;
}

afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

const changes = (world: StubWorld) =>
  world
    .calls()
    .filter(
      ({ program, words: [first, ...rest] }) =>
        (program === 'systemctl' && /^(?:start|stop|enable|disable|kill)$/.test(first ?? '')) ||
        (program === 'pcs' && rest.includes('set')) ||
        (program === 'ip' && /^(?:add|del)$/.test(rest[0] ?? '')),
    );

const members = (...names: readonly string[]) =>
  `<x>${names.map((name) => `\n<node name="${name}" id="1" online="true"/>`).join('')}\n</x>`;

describe('migrate.sh refuses', () => {
  it('while a script of kp2pcm runs on another node', () => {
    const world = pair();
    world.lay('locked', '');
    for (const script of ['migrate.sh', 'rollback.sh']) {
      // Make the script recognise the lock as its own only on lb1. All simulated nodes share one lock file, so the
      // script would otherwise find its own token on lb2 too.
      world.edit(script, /\$\(<"\$1"\) == "\$2"/, '$STUB_NODE == lb1');
      const { status, output } = world.run(script, ['--yes']);
      expect(output).toMatch(/Another kp2pcm script is running on lb2\. Nothing has been changed/);
      expect(status).toBe(1);
    }
    expect(changes(world)).toEqual([]);
  });

  it('an address of which Keepalived’s unit knows nothing', () => {
    const world = pair();
    world.layUnit('inactive', 'disabled');
    const { status, output } = world.run('migrate.sh', ['--step', 'preflight']);
    expect(output).toMatch(/lb1 holds VIPs, but keepalived\.service does not run there/);
    expect(status).toBe(1);
  });

  it('a Keepalived outside of its unit', () => {
    const world = pair();
    world.lay('keepalived-processes', `${process.pid}\n`);
    const { status, output } = world.run('migrate.sh', ['--step', 'preflight']);
    expect(output).toMatch(/lb1: a Keepalived runs outside of keepalived\.service, process \d+/);
    expect(status).toBe(1);
  });

  it('a cutover without a Keepalived anywhere, if none has begun', () => {
    const world = pair();
    world.lay('maintenance-mode', 'true\n');
    world.lay('work/backup/SHA256SUMS', 'of nothing\n');
    world.layUnit('inactive', 'disabled');
    const { status, output } = world.run('migrate.sh', ['--step', 'cutover', '--yes']);
    expect(output).toMatch(/keepalived\.service does not run on any node\. Find out what holds the VIPs/);
    expect(status).toBe(1);
    expect(world.calls('pcs').filter(({ words }) => words[0] === 'property')).toEqual([]);
  });

  it('a cutover without a backup', () => {
    const world = pair();
    world.lay('maintenance-mode', 'true\n');
    const { status, output } = world.run('migrate.sh', ['--step', 'cutover', '--yes']);
    expect(output).toMatch(/rollback\.sh needs a backup in .* Run --step backup/);
    expect(status).toBe(1);
    expect(changes(world)).toEqual([]);
  });

  it('to push a configuration of which crm_simulate cannot say what would move', () => {
    const world = pair();
    world.lay('no-simulation', '');
    const { status, output } = world.run('migrate.sh', ['--step', 'configure', '--yes']);
    expect(output).toMatch(/Unknown: crm_simulate has failed/);
    expect(status).toBe(1);
  });
});

describe('migrate.sh after the cutover', () => {
  it('stops where addresses would move, which stay up, and continues when that is accepted', () => {
    const world = pair();
    world.layUnit('inactive', 'disabled');
    world.lay('simulation', ' * Move       VI_1_ip1     ( lb2 -> lb1 )\n');
    const unpinned = () =>
      world
        .calls('cibadmin')
        .filter(({ words }) => words[0] === '--delete-all' && /kp-cutover/.test(words[3] ?? '')).length;
    const asked = world.run('migrate.sh', ['--step', 'cutover', '--yes']);
    expect(asked.output).toMatch(
      /The VIPs are up and stay where they are\. To let them move: .*--accept-moves/,
    );
    const before = unpinned();
    const { status, output } = world.run('migrate.sh', ['--step', 'cutover', '--yes', '--accept-moves']);
    expect(output).toMatch(/Pacemaker take the actions above.*\(--accept-moves\)/);
    expect(status).toBe(0);
    expect(unpinned() - before).toBe(1);
  });
});

describe('migrate.sh in a cluster with more nodes than the plan has', () => {
  it('keeps all of the plan off them, and leaves the properties alone', () => {
    const world = pair();
    world.lay('status', members('lb1', 'lb2', 'db1'));
    const { output } = world.run('migrate.sh', ['--step', 'configure', '--yes']);
    expect(output).toMatch(/The cluster has other nodes \(db1\), so its properties are kept/);
    const other = pair();
    // Repeat the test with more nodes outside the plan. far1 and guest1 represent Pacemaker Remote nodes.
    other.lay('status', members('lb1', 'lb2', 'db1', 'far1', 'guest1'));
    const more = other.run('migrate.sh', ['--step', 'configure', '--yes']).output;
    for (const name of ['db1', 'far1', 'guest1']) expect(more).toContain(`location VI_1 avoids ${name}\n`);
    const offline = world.calls('pcs').map(({ words }) => words.filter((_, index) => index > 1));
    expect(offline).toContainEqual(['constraint', 'location', 'VI_1', 'avoids', 'db1']);
    expect(offline.filter((words) => words.includes('lb2') && words.includes('avoids'))).toEqual([]);
    expect(offline.filter(([noun]) => noun === 'property')).toHaveLength(0);
  });
});

describe('rollback.sh', () => {
  it('does not go back without a node that is a member of the cluster', () => {
    const world = pair();
    world.lay('unreachable', 'lb2\n');
    world.lay('status', members('lb1', 'lb2'));
    const { status, output } = world.run('rollback.sh', ['--yes', '--without', 'lb2']);
    expect(output).toMatch(/lb2 cannot be reached, but is still a member of the cluster/);
    expect(status).toBe(1);
    expect(changes(world)).toEqual([]);
  });

  it('goes back without a node only when told so, lets a cluster of its own continue for it, and remembers the node', () => {
    const world = pair();
    for (const marker of ['made-cluster', 'cutover-begun']) world.lay(`work/${marker}`, '');
    world.lay('unreachable', 'lb2\n');
    world.lay('status', members('lb1'));
    const refused = world.run('rollback.sh', ['--yes']);
    expect(refused.output).toMatch(/roll back with --without lb2\. Nothing has been changed/);
    expect(refused.status).toBe(1);
    expect(changes(world)).toEqual([]);
    expect(world.run('rollback.sh', ['--yes', '--without', 'lb2', '--destroy-cluster']).status).toBe(1);
    expect(changes(world)).toEqual([]);
    const { status, output } = world.run('rollback.sh', ['--yes', '--without', 'lb2']);
    expect(output).toMatch(/lb2 was left out\. The cluster keeps running on the other nodes/);
    expect(output).not.toMatch(/The cluster is stopped/);
    expect(status).toBe(0);
    expect(world.read('work/left-out')).toBe('lb2 \n');
    expect(world.run('rollback.sh', ['--without', 'lb3']).status).toBe(2);
  });

  it('does not end while an address has a placeholder, also where Keepalived ran already', () => {
    const world = pair();
    world.lay('addresses', 'lb1 192.0.2.50 eth0 24\nlb1 192.0.2.51 eth0 32\nlb1 192.0.2.50 lo 32\n');
    const { status, output } = world.run('rollback.sh', ['--yes', '--keep-cluster']);
    expect(world.calls('ip')).toContainEqual({
      node: 'lb1',
      program: 'ip',
      words: ['addr', 'del', '192.0.2.50/32', 'dev', 'lo'],
    });
    // Expect rollback.sh to fail, because the `ip` stub never really removes the placeholder address from lo.
    expect(output).toMatch(/192\.0\.2\.50 is on lb1 and lo of lb1[\s\S]*Check Keepalived: journalctl/);
    expect(status).toBe(1);
  });

  it('leaves no maintenance mode that neither script ends, when a removal was interrupted and the cluster then stopped', () => {
    const world = pair();
    world.lay('maintenance-mode', 'true\n');
    for (const marker of ['made-cluster', 'pushed', 'holding-still', 'removing-plan'])
      world.lay(`work/${marker}`, '');
    expect(world.run('rollback.sh', ['--yes']).output).toMatch(/The cluster is stopped/);
    const configured = world.run('migrate.sh', ['--step', 'configure', '--yes']);
    expect(configured.output).toMatch(/That plan is removed first[\s\S]*Done\./);
    expect(configured.status).toBe(0);
  });

  it('leaves failures of other resources to the cluster, and is not kept by what it has forgotten', () => {
    const world = pair();
    world.lay('maintenance-mode', 'true\n');
    world.lay('primitives', '<primitive id="VI_1_ip1">\n<primitive id="db">\n');
    world.edit('rollback.sh', /(node_clear_resource_history\(\)[^}]*)\{1\.\.50\}/, '$1{1..3}');
    // Build the status of a deleted resource that still runs. Pacemaker marks it `orphaned`, or `removed` since 3.0.2.
    const orphan = (id: string, node: string, word = 'orphaned') =>
      `<resource id="${id}" role="Started" ${word}="true">\n<node name="${node}" id="1"/>\n</resource>\n`;
    const status = members('lb1', 'lb2').replace('</x>', '');
    world.lay('status', `${status}${orphan('gone', 'lb1')}${orphan('VI_1_ip1', 'lb9')}</x>`);
    const first = world.run('rollback.sh', ['--yes', '--keep-cluster']);
    expect(first.status, first.output).toBe(0);
    const refreshed = world.calls('crm_resource').filter(({ words }) => words.includes('--refresh'));
    expect(refreshed.map(({ words }) => words)).toContainEqual(['--refresh', '--resource', 'VI_1_ip1']);
    expect(refreshed.every(({ words }) => words.includes('--resource'))).toBe(true);
    for (const word of ['orphaned', 'removed']) {
      world.lay('status', `${status}${orphan('VI_1_ip1', 'lb2', word)}</x>`);
      world.lay('maintenance-mode', 'true\n');
      const kept = world.run('rollback.sh', ['--yes', '--keep-cluster']);
      expect(kept.output).toMatch(/Pacemaker still lists deleted resources as running/);
      expect(kept.status).toBe(1);
    }
  });

  it('ends moves by hand before maintenance mode and before it stops the cluster, and names what else stays there', () => {
    const world = pair();
    world.lay('pacemaker.service', 'ActiveState=active\nUnitFileState=enabled\n');
    world.lay('status', members('lb1', 'lb2'));
    for (const [name, text] of [
      ['made-cluster', ''],
      ['new.xml', '<primitive id="VI_1_ip1"/>\n'],
      ['before.xml', ''],
    ] as const)
      world.lay(`work/${name}`, text);
    world.lay('primitives', '<primitive id="VI_1_ip1"/>\n');
    world.layUnit('inactive', 'disabled');
    const found = ['VI_1_ip1', 'cli-ban-VI_1-on-lb2', 'mine'].map((id) => `<rsc_location id="${id}"/>`);
    world.lay(
      'hook',
      `if [[ "$name $*" == 'cibadmin --query --xpath '* ]]; then echo '${found.join('')}'; exit; fi\n`,
    );
    const { output } = world.run('rollback.sh', ['--yes']);
    expect(output).toMatch(/added to the plan by hand, and stay in the stopped cluster: mine$/m);
    const calls = world.calls().map(({ words }) => words.join(' '));
    const order = calls.flatMap(
      (call) => /"cli-"|maintenance-mode --update true|cluster stop --all/.exec(call) ?? [],
    );
    expect(order).toEqual(['"cli-"', 'maintenance-mode --update true', '"cli-"', 'cluster stop --all']);
  });

  it('continues when nobody reads any more what it says', () => {
    const world = pair();
    expect(world.runUnread('rollback.sh', ['--yes', '--keep-cluster']).output).toBe('0\n');
    expect(changes(world).map(({ node, words }) => [node, ...words].join(' '))).toEqual(
      expect.arrayContaining(['lb1', 'lb2'].map((node) => `${node} enable keepalived.service`)),
    );
  });
});
