import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { runsEverything } from '../../all-inputs.ts';
import { translatedCases } from '../../fixtures.ts';
import { planNodes } from '../../memory-tree.ts';
import { translateFixtureToPlan } from '../../tools/faults/all-plays.ts';
import { findProblemAfterReboot } from '../../tools/faults/play.ts';
import { renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';
import { isCallNamed, isFileNamed, listCallsThatMayChange, readSteps } from '../worlds/listed-changes.ts';
import { ReactingWorld } from '../worlds/reacting-world.ts';
import { simulateNodesWithWatchdog } from '../worlds/watchdog-world.ts';

const fixture = 'start/haproxy-pair';
const managedPlan = translateFixtureToPlan(fixture, { manageServices: true, agents: 'fast' });

function removeAfterTest(world: ReactingWorld): ReactingWorld {
  onTestFinished(() => world.remove());
  return world;
}

/** Returns the checksums of the installed files, the state files and the scripts. */
const hashFiles = ({ folder }: ReactingWorld) =>
  execFileSync(
    'sh',
    ['-c', 'find files work copies scripts -type f ! -name "*.log" -exec cksum {} + 2>/dev/null | sort'],
    { cwd: folder, encoding: 'utf8' },
  );

function expectOnlyListedChanges(world: ReactingWorld, script: string, ...options: string[]): void {
  const steps = readSteps(world.readFile(`scripts/${script}`) ?? '');
  const filesBefore = hashFiles(world);
  world.writeFile('calls', '');
  const dryRun = world.runScript(script, ['--dry-run', ...options]);
  expect(dryRun.status, dryRun.output).toBe(0);
  expect(listCallsThatMayChange(world)).toEqual([]);
  const { status, output } = world.runScript(script, ['--yes', ...options]);
  expect(status, output).toBe(0);
  const calls = listCallsThatMayChange(world);
  expect(calls.length).toBeGreaterThan(3);
  expect(calls.filter((call) => !isCallNamed(steps, call, ['haproxy']))).toEqual([]);
  const written = hashFiles(world)
    .split('\n')
    .filter((line) => !filesBefore.includes(line));
  const paths = written.flatMap((line) => / files\/lb1(.*)/.exec(line)?.[1] ?? []);
  expect(paths.filter((path) => !isFileNamed(steps, path))).toEqual([]);
  world.removeInjectedFault();
}

function expectNoTraceOfRefusal(world: ReactingWorld, script: string, ...options: string[]): void {
  const before = hashFiles(world);
  world.writeFile('calls', '');
  const { status, output } = world.answerScript(script, options, 'no');
  expect(output).toMatch(/Type yes.*Not confirmed\.[\s!]*Nothing has been changed\.\s*$/s);
  expect(output).not.toContain('Verdict');
  expect([status, listCallsThatMayChange(world), hashFiles(world)]).toEqual([1, [], before]);
}

let fresh: ReactingWorld;
let migrated: ReactingWorld;
beforeAll(() => {
  fresh = new ReactingWorld(translateFixtureToPlan(fixture));
  migrated = fresh.copy();
  expectOnlyListedChanges(migrated, 'migrate.sh', '--install');
});
afterAll(() => {
  for (const world of [fresh, migrated]) world.remove();
});

describe('the first page names each change', () => {
  it('of an update and of its rollback', () => {
    const world = removeAfterTest(migrated.copy());
    world.replaceScriptsWithNextPlan(translateFixtureToPlan(fixture, { agents: 'fast' }));
    expectOnlyListedChanges(world, 'migrate.sh');
    expectOnlyListedChanges(world, 'rollback.sh');
  });

  const trio = { ...renderVrrpPair(), lb3: renderVrrpInstance({ priority: 50 }) };
  const withService = () => {
    const world = new ReactingWorld(managedPlan);
    for (const file of ['on/lb1', 'on/lb2', 'boot/lb1', 'boot/lb2'])
      world.writeFile(`${file}-haproxy`, 'yes\n');
    return world;
  };
  it.runIf(runsEverything).each([
    ['a managed service', withService],
    ['a watchdog', () => simulateNodesWithWatchdog(planNodes(trio, { fencing: 'watchdog' }).plan)],
    ['two active nodes', () => new ReactingWorld(translateFixtureToPlan('pairs/crossed'))],
  ])('with %s', (_, create) => {
    const world = removeAfterTest(create());
    expectOnlyListedChanges(world, 'migrate.sh');
    expectOnlyListedChanges(world, 'rollback.sh', '--destroy-cluster');
  });

  // The simulated nodes lack the users' scripts, disks and servers, so the scripts must go on after a failed check,
  // and must not copy from those files.
  it.runIf(runsEverything).each(translatedCases.map(({ name }) => name))('of the fixture %s', (name) => {
    const plan = translateFixtureToPlan(name);
    const world = removeAfterTest(new ReactingWorld(plan));
    const units = plan.resources.flatMap(
      (one) => (one.kind === 'primitive' && /^systemd:(.*)/.exec(one.agent)?.[1]) || [],
    );
    // Without a server, no copy of a database is the current one.
    world.writeFile(
      'fault-before',
      `if [[ "$name $*" == crm_attribute*'-copy --lifetime reboot --query'* ]]; then echo old && exit; fi\n`,
    );
    for (const script of ['migrate.sh', 'rollback.sh']) {
      world.editScript(script, /^exit_if_problems_found\(\) \{.*$/m, '$&\n  problems=0');
      world.editScript(
        script,
        /^(?:\w+_secrets(?:_of_commands)?|install_script_copies)\(\) \{$/gm,
        '$&\n  return 0',
      );
      world.writeFile('calls', '');
      const { output } = world.runScript(script, [
        '--yes',
        ...(plan.nodes.some(({ variable }) => variable)
          ? plan.nodes.slice(1).flatMap((node) => ['--peer', node.name])
          : []),
      ]);
      expect(output).toMatch(/^== (?:check|stop the cluster)$/m);
      const steps = readSteps(world.readFile(`scripts/${script}`) ?? '');
      expect(listCallsThatMayChange(world).filter((call) => !isCallNamed(steps, call, units))).toEqual([]);
    }
  });

  it('and no other', () => {
    const steps = readSteps(fresh.readFile('scripts/migrate.sh') ?? '');
    const others = [
      'systemctl stop keepalived.service',
      'systemctl mask pcsd',
      'pcs cluster stop',
      'cibadmin --erase',
    ];
    expect(others.filter((call) => isCallNamed(steps, call))).toEqual([]);
    expect(isFileNamed(steps, '/etc/systemd/system/sbd.service.d/kp2pcm.conf')).toBe(false);
  });
});

describe('the answer "no" leaves no trace', () => {
  it.each([[['--install']], [['--step', 'prepare']]])('of a first migration with %s', (options) =>
    expectNoTraceOfRefusal(removeAfterTest(fresh.copy()), 'migrate.sh', ...options),
  );

  it('of an update that has other agents', () => {
    const world = removeAfterTest(migrated.copy());
    world.writeFile('files/lb2/usr/lib/ocf/resource.d/kp2pcm/track-script', 'an earlier release');
    world.replaceScriptsWithNextPlan(translateFixtureToPlan(fixture, { agents: 'fast' }));
    expectNoTraceOfRefusal(world, 'migrate.sh', '--install');
  });

  it('of a rollback', () => expectNoTraceOfRefusal(removeAfterTest(migrated.copy()), 'rollback.sh'));
});

it('the question repeats a verdict against migrating', () => {
  const plan = translateFixtureToPlan(fixture);
  const world = removeAfterTest(new ReactingWorld({ ...plan, databases: [{ product: 'Redis', from: [] }] }));
  expect(world.answerScript('migrate.sh', [], 'no').output).toMatch(
    /Verdict: Check before you migrate: data may be at risk\..*\s+.*Type yes/,
  );
});

it('check.sh names an installed file that is empty, and migrate.sh repairs it', () => {
  const world = removeAfterTest(migrated.copy());
  const path = 'files/lb2/usr/lib/ocf/resource.d/kp2pcm/track-script';
  world.writeFile(path, '');
  expect(world.runScript('check.sh', []).output).toMatch(
    /^NOT OK .*track-script on lb2 is missing, damaged/m,
  );
  expect(world.runScript('migrate.sh', ['--yes', '--step', 'prepare']).status).toBe(0);
  expect(world.readFile(path)).toBe(migrated.readFile(path));
  expect(world.runScript('check.sh', []).output).not.toContain('damaged');
  world.writeFile('files/lb2/etc/sysctl.d/60-kp2pcm.conf', '');
  expect(world.runScript('check.sh', []).output).toContain('60-kp2pcm.conf on lb2 is missing, damaged');
});

it.each([
  ['is refused', 'systemctl kill --signal=SIGSTOP', 'in_turn take_away lb1 192.0.2.10 eth0', ['lb1', 'lb2']],
  ['stops after the kill', 'maintenance-mode --update false', 'exit 1', ['lb1']],
])('a cutover that %s leaves nodes that serve the VIPs after a reboot', (_, call, fault, nodes) => {
  const world = removeAfterTest(fresh.copy());
  world.writeFile('fault-before', `if [[ "$STUB_NODE $name $*" == lb1*'${call}'* ]]; then ${fault}; fi\n`);
  const { status, output } = world.runScript('migrate.sh', ['--yes']);
  const enabled = world.listSystemdUnits('boot').filter((unit) => unit.endsWith('keepalived'));
  expect([status, enabled], output).toEqual([1, nodes.map((node) => `${node}-keepalived`)]);
  expect(findProblemAfterReboot(world, '')).toBe('');
});
