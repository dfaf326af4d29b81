import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import { planNodes, translateSingleFile } from '../../memory-tree.ts';
import { renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';
import { samplePlans } from '../sample-plans.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const worlds: StubWorld[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

/**
 * Returns simulated nodes on which migrate.sh is the only script. The other generated scripts are moved to `emitted/`,
 * so that tests can compare with them.
 */
function simulateNodesWithOneScript(plan: Plan): StubWorld {
  const world = new StubWorld(plan);
  worlds.push(world);
  for (const name of ['backup.sh', 'rollback.sh', 'check.sh']) {
    world.writeFile(`emitted/${name}`, world.readFile(`scripts/${name}`) ?? '');
    rmSync(join(world.folder, 'scripts', name));
  }
  return world;
}

const listScripts = (world: StubWorld) => readdirSync(join(world.folder, 'scripts')).sort();
const backupOptions = ['--step', 'backup', '--yes'];

describe('migrate.sh without the other scripts', () => {
  const pair = planNodes(renderVrrpPair(), { agents: 'standard' }).plan;

  it('writes rollback.sh next to itself, and copies rollback.sh and check.sh to every node, before its first step', () => {
    const world = simulateNodesWithOneScript(pair);
    const { status, output } = world.runScript('migrate.sh', backupOptions);
    expect(status, output).toBe(0);
    expect(output).toMatch(/^Wrote \S+\/scripts\/rollback\.sh\..*\n== backup$/m);
    expect(listScripts(world)).toEqual(['migrate.sh', 'rollback.sh']);
    for (const path of ['scripts/rollback.sh', 'work/scripts/rollback.sh', 'copies/lb2/scripts/rollback.sh'])
      expect(world.readFile(path) === world.readFile('emitted/rollback.sh'), path).toBe(true);
    expect(world.readFile('copies/lb2/scripts/check.sh') === world.readFile('emitted/check.sh')).toBe(true);
  });

  it('writes nothing in preflight and in a dry run', () => {
    const world = simulateNodesWithOneScript(pair);
    for (const options of [['--step', 'preflight'], ['--dry-run']]) {
      const { status, output } = world.runScript('migrate.sh', options);
      expect(status, output).toBe(0);
    }
    expect(listScripts(world)).toEqual(['migrate.sh']);
  });

  it('renames an existing rollback.sh to a numbered copy only if its content differs', () => {
    const world = simulateNodesWithOneScript(pair);
    for (const text of ['first\n', 'second\n']) {
      world.writeFile('scripts/rollback.sh', text);
      expect(world.runScript('migrate.sh', backupOptions).output).toMatch(
        /was a different file\. It is kept as /,
      );
    }
    world.runScript('migrate.sh', backupOptions);
    expect(listScripts(world)).toEqual(['migrate.sh', 'rollback.sh', 'rollback.sh.1', 'rollback.sh.2']);
    expect([1, 2].map((number) => world.readFile(`scripts/rollback.sh.${number}`))).toEqual([
      'first\n',
      'second\n',
    ]);
  });

  it('uses the rollback.sh of an output directory, or the one given, and writes none with --no-rollback', () => {
    const reviewedScript = `PLAN_ID=${pair.planId}\n# reviewed\n`;
    const directory = simulateNodesWithOneScript(pair);
    directory.writeFile('scripts/kp2pcm.sha256', '');
    directory.writeFile('scripts/rollback.sh', reviewedScript);
    directory.runScript('migrate.sh', backupOptions);
    expect([
      directory.readFile('scripts/rollback.sh'),
      directory.readFile('work/scripts/rollback.sh'),
    ]).toEqual([reviewedScript, reviewedScript]);

    const world = simulateNodesWithOneScript(pair);
    world.writeFile('given.sh', reviewedScript);
    world.runScript('migrate.sh', [...backupOptions, '--rollback', join(world.folder, 'given.sh')]);
    expect(world.readFile('work/scripts/rollback.sh')).toBe(reviewedScript);
    expect(world.runScript('migrate.sh', [...backupOptions, '--no-rollback']).status).toBe(0);
    expect(listScripts(world)).toEqual(['migrate.sh']);
  });

  it('passes an edited unit name on to the scripts that it writes', () => {
    const world = simulateNodesWithOneScript(pair);
    world.editScript('migrate.sh', /^KEEPALIVED_UNIT=.*/m, 'KEEPALIVED_UNIT=vrrp.service');
    world.runScript('migrate.sh', backupOptions);
    for (const path of ['scripts/rollback.sh', 'work/scripts/check.sh'])
      expect(world.readFile(path)).toMatch(/^KEEPALIVED_UNIT=vrrp\.service$/m);
  });

  it('reproduces rollback.sh and check.sh byte for byte, even if a value looks like a section heading', () => {
    const lookalike = '\nCLUSTER_NAME=x\n# === run ===\nexit\n# Written by kp2pcm from\n';
    const hostile: Plan = {
      ...pair,
      properties: pair.properties.map((property) => ({ ...property, value: lookalike })),
      files: [{ path: '/etc/x', mode: '0644', content: lookalike, why: 'a file' }],
    };
    for (const [name, plan] of Object.entries({ ...samplePlans, hostile })) {
      const world = simulateNodesWithOneScript(plan);
      for (const script of ['rollback', 'check']) {
        const { output } = world.callScriptFunctions('migrate.sh', `print_${script}_script`);
        expect(output === world.readFile(`emitted/${script}.sh`), `${name}: ${script}.sh`).toBe(true);
      }
    }
  });
});

describe('migrate.sh, for a plan with assumed node names,', () => {
  const buildKeepalivedConf = (priority: number, lines: readonly string[] = []) =>
    renderVrrpInstance({ priority, lines, addresses: ['192.0.2.50/24'] });

  function simulateNodesFromOneConfig(text: string): StubWorld {
    const { plan } = translateSingleFile(text, { agents: 'standard' });
    if (!plan) throw new Error('no plan');
    const world = simulateNodesWithOneScript(plan);
    world.writeFile('hosts', '192.0.2.1 lb1\n192.0.2.2 lb2\n192.0.2.3 lb3\n');
    world.writeFile(
      'addresses',
      [1, 2, 3].map((number) => `lb${number} 192.0.2.${number} eth0 24\n`).join(''),
    );
    return world;
  }

  const runScriptOnNode = (world: StubWorld, node: string, script: string, options: readonly string[]) =>
    world.runScript(script, options, { STUB_NODE: node });

  const readNodeNamesFromRollback = (world: StubWorld) =>
    world.readFile('work/scripts/rollback.sh')?.match(/(?<=^NODE\d=)\S+/gm);

  it('uses the names of this machine and of --peer for the cluster and for the scripts that it writes', () => {
    const world = simulateNodesFromOneConfig(buildKeepalivedConf(100));
    const { status, output } = runScriptOnNode(world, 'lb2', 'migrate.sh', [
      ...backupOptions,
      '--peer',
      'lb1',
    ]);
    expect(status, output).toBe(0);
    expect(readNodeNamesFromRollback(world)).toEqual(['lb2', 'lb1']);
    expect(world.readFile('work/scripts/migrate.sh')).toMatch(/^CLUSTER_NAME=lb1-lb2$/m);
    expect(runScriptOnNode(world, 'lb1', 'migrate.sh', ['--dry-run', '--step', 'cluster']).output).toContain(
      '+ pcs cluster setup lb1-lb2 lb2 addr=192.0.2.2 lb1 addr=192.0.2.1 ',
    );
    // Check that both copies of rollback.sh know the real node names. The copy from the output directory reads them
    // from the state files. The copy that migrate.sh wrote contains them, so it works without state files.
    expect(runScriptOnNode(world, 'lb1', '../emitted/rollback.sh', ['--dry-run']).output).toContain(
      "'lb2 lb1'",
    );
    rmSync(join(world.folder, 'work'), { recursive: true });
    expect(runScriptOnNode(world, 'lb1', 'rollback.sh', ['--dry-run']).output).toContain("'lb2 lb1'");
  });

  it('keeps the order of the names when it runs again on the other node', () => {
    const world = simulateNodesFromOneConfig(buildKeepalivedConf(150));
    runScriptOnNode(world, 'lb1', 'migrate.sh', [...backupOptions, '--peer', 'lb2']);
    expect(runScriptOnNode(world, 'lb2', 'migrate.sh', [...backupOptions, '--peer', 'lb1']).status).toBe(0);
    expect(readNodeNamesFromRollback(world)).toEqual(['lb1', 'lb2']);
  });

  it('assigns NODE1 to the node that has the priority of the translated file, wherever it runs', () => {
    const world = simulateNodesFromOneConfig(buildKeepalivedConf(150, ['state MASTER']));
    world.writeFile('etc/lb1/keepalived.conf', buildKeepalivedConf(150));
    world.writeFile('etc/lb2/keepalived.conf', buildKeepalivedConf(100));
    const { output } = runScriptOnNode(world, 'lb2', 'migrate.sh', [...backupOptions, '--peer', 'lb1']);
    expect(output).toContain('lb1 is NODE1 of the plan, because it has the priority VI_1 150.');
    expect(readNodeNamesFromRollback(world)).toEqual(['lb1', 'lb2']);
  });

  it('assigns the names by the unicast addresses, whatever the order of the --peer options is', () => {
    const unicast = ['unicast_src_ip 192.0.2.2', 'unicast_peer {', '192.0.2.3', '192.0.2.1', '}'];
    const world = simulateNodesFromOneConfig(buildKeepalivedConf(100, unicast));
    runScriptOnNode(world, 'lb1', 'migrate.sh', [...backupOptions, '--peer', 'lb3', '--peer', 'lb2']);
    expect(readNodeNamesFromRollback(world)).toEqual(['lb2', 'lb3', 'lb1']);
  });

  it('uses NODE1 and NODE2 as they are if the administrator has edited them', () => {
    const world = simulateNodesFromOneConfig(buildKeepalivedConf(100));
    world.editScript('migrate.sh', /^NODE1=node1(.*)\nNODE2=node2/m, 'NODE1=lb2$1\nNODE2=lb1');
    expect(runScriptOnNode(world, 'lb1', 'migrate.sh', backupOptions).status).toBe(0);
    expect(readNodeNamesFromRollback(world)).toEqual(['lb2', 'lb1']);
  });

  it.each([
    [[], /Name each other node with --peer NAME/],
    [['--peer', 'lb1'], /these names are known: lb1\. /],
    [['--peer', 'lb2,lb3'], /The plan has 2 nodes, but only these names are known: lb1 lb2 lb3/],
    [['--peer', '192.0.2.2'], /192\.0\.2\.2 is not a host name/],
    [['--peer', 'a;b'], /'a;b' is not a host name/],
  ])('stops before it does anything if the peers are missing or invalid: %j', (options, message) => {
    const world = simulateNodesFromOneConfig(buildKeepalivedConf(100));
    const { status, output } = runScriptOnNode(world, 'lb1', 'migrate.sh', ['--yes', ...options]);
    expect(status).toBe(1);
    expect(output).toMatch(message);
    expect(world.listCalls('ssh')).toEqual([]);
    expect(existsSync(join(world.folder, 'work'))).toBe(false);
  });

  /** Translates the given file, and runs the preflight on lb1. */
  function runPreflight(
    given: string,
    files: Readonly<Record<string, string>>,
    ...options: readonly string[]
  ) {
    const world = simulateNodesFromOneConfig(given);
    const vips = ['lb1 192.0.2.50', 'lb1 192.0.2.51', 'lb2 192.0.2.52'].filter((line) =>
      given.includes(line.slice(4)),
    );
    world.writeFile(
      'addresses',
      world.readFile('addresses') + vips.map((vip) => `${vip} eth0 24\n`).join(''),
    );
    for (const [node, text] of Object.entries(files)) world.writeFile(`etc/${node}/keepalived.conf`, text);
    return runScriptOnNode(world, 'lb1', 'migrate.sh', ['--step', 'preflight', '--peer', 'lb2', ...options]);
  }

  const buildActiveActive = (...states: readonly string[]): string =>
    states
      .map((state, at) =>
        renderVrrpInstance({
          id: 51 + at,
          priority: state === 'MASTER' ? 150 : 100,
          lines: `state ${state}`,
        }),
      )
      .join('');
  const pair = { lb1: buildActiveActive('MASTER', 'BACKUP'), lb2: buildActiveActive('BACKUP', 'MASTER') };

  it.each([
    ['lb1', [150, 149, 100, 101]],
    ['lb2', [100, 101, 150, 149]],
  ] as const)('passes preflight with the file of %s of an active/active pair', (node, scores) => {
    const { status, output } = runPreflight(pair[node], pair);
    expect(status, output).toBe(0);
    expect(output).toContain(`${node} is NODE1 of the plan`);
    const { plan } = translateSingleFile(pair[node]);
    expect(plan?.instances.flatMap(({ nodes }) => nodes.map(({ score }) => score))).toEqual(scores);
  });

  it.each([
    [
      'has the priority of the BACKUP',
      { lb2: buildActiveActive('BACKUP', 'BACKUP') },
      /VI_52 > priority 100 /,
    ],
    ['has no readable file', {}, /The file is missing/],
  ])('stops in preflight if the peer %s, unless the differences are accepted', (_, peer, text) => {
    const files = { lb1: pair.lb1, ...peer };
    const { status, output } = runPreflight(pair.lb1, files);
    expect(status, output).toBe(1);
    expect(output).toMatch(text);
    expect(output).toContain('kp2pcm lb1=lb1.conf lb2=lb2.conf > migrate.sh');
    expect(runPreflight(pair.lb1, files, '--accept-differences').status).toBe(0);
  });

  it.each([
    [100, 0],
    [90, 1],
  ])('needs two peers to have the same priority: 100 and %d', (priority, expectedStatus) => {
    const lb1 = buildKeepalivedConf(150, ['state MASTER', 'unicast_peer {', '192.0.2.2', '192.0.2.3', '}']);
    const files = { lb1, lb2: buildKeepalivedConf(100), lb3: buildKeepalivedConf(priority) };
    const { status, output } = runPreflight(lb1, files, '--peer', 'lb3');
    expect(status, output).toBe(expectedStatus);
    expect(output.includes('the same priorities as on lb2')).toBe(expectedStatus === 1);
  });

  it('asks for the names of the peers on a terminal', () => {
    const world = simulateNodesFromOneConfig(buildKeepalivedConf(100));
    const program = `import os, pty, sys
pid, terminal = pty.fork()
if pid == 0:
    os.execvp("bash", ["bash", os.environ["STUB_WORLD"] + "/scripts/migrate.sh", "--step", "backup", "--yes"])
os.write(terminal, b"lb2\\n")
try:
    while sys.stdout.buffer.write(os.read(terminal, 4096)):
        pass
except OSError:
    os.waitpid(pid, 0)
`;
    world.writeFile('terminal.py', program);
    world.writeFile('on-terminal', 'python3 "$STUB_WORLD/terminal.py"\n');
    expect(runScriptOnNode(world, 'lb1', '../on-terminal', []).output).toContain(
      'Names of the others (uname -n):',
    );
    expect(readNodeNamesFromRollback(world)).toEqual(['lb1', 'lb2']);
  });
});
