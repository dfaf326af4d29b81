// Tests that migrate.sh stops at a risk until the user accepts it by its code.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { ReactingWorld } from '../worlds/reacting-world.ts';
import { type StubRun, StubWorld } from '../worlds/stub-world.ts';

const pair = renderVrrpPair({ addresses: ['192.0.2.50/24'] });
const safe = planNodes(pair).plan;
const addWarning = (code: string, accepted?: string): Plan => ({
  ...safe,
  warnings: [{ code, summary: 'a risk', help: 'change the script', from: [], ...(accepted && { accepted }) }],
});
const risky = addWarning('KP636');
const accept = (code: string): string[] => ['--accept-risk', code];

function track<World extends StubWorld>(world: World): World {
  onTestFinished(() => world.remove());
  return world;
}

const runPreflight = (world: StubWorld, ...options: string[]): StubRun =>
  world.runScript('migrate.sh', ['--step', 'preflight', ...options]);
const stopAt = (code: string) => ({
  status: 1,
  output: expect.stringContaining(`add --accept-risk ${code}`),
});
const passed = { status: 0 };

describe('a first migration that the verdict forbids', () => {
  it.each([[[]], [['--step', 'backup']], [['--step', 'prepare,cluster']], [['--step', 'cutover']]])(
    'stops before any change, and names the remedy: --yes %j',
    (steps) => {
      const world = track(new ReactingWorld(risky));
      const run = world.runScript('migrate.sh', ['--yes', ...steps]);
      expect(run).toMatchObject(stopAt('KP636'));
      expect(run.output).toMatch(/^!! A script powers off .* in the drill\. Remedy: change the script\.$/m);
      expect([world.listChangingCommands(), world.readFile('work/plan')]).toEqual([[], undefined]);
    },
  );

  it('needs the code of each risk, and refuses an unknown code', () => {
    const warnings = [risky, addWarning('KP691')].flatMap((plan) => plan.warnings ?? []);
    const world = track(new StubWorld({ ...safe, warnings }));
    expect(runPreflight(world, ...accept('KP636'))).toMatchObject(stopAt('KP691'));
    expect(runPreflight(world, ...accept('KP636'), ...accept('KP691'))).toMatchObject(passed);
    expect(runPreflight(world, ...accept('KP63'))).toEqual({
      status: 2,
      output: expect.stringMatching(/^--accept-risk accepts only .*KP636/),
    });
  });

  it('passes if kp2pcm.yaml accepts the risk', () => {
    expect(runPreflight(track(new StubWorld(addWarning('KP636', 'no node'))))).toMatchObject(passed);
  });

  it('continues an interrupted cutover without the option', () => {
    const world = track(new StubWorld(risky));
    world.writeFile('work/cutover-begun', '');
    expect(runPreflight(world)).toMatchObject(passed);
  });
});

describe('an update', () => {
  let migrated: ReactingWorld;
  beforeAll(() => {
    migrated = new ReactingWorld(risky);
    const { status, output } = migrated.runScript('migrate.sh', ['--yes', ...accept('KP636')]);
    expect(status, output).toBe(0);
    migrated.removeInjectedFault();
  });
  afterAll(() => migrated.remove());

  function prepareUpdate(plan: Plan): ReactingWorld {
    const world = track(migrated.copy());
    world.replaceScriptsWithNextPlan(plan);
    return world;
  }

  it('passes a risk that the cluster has, and stops at a new one until it has been applied', () => {
    expect(runPreflight(prepareUpdate(risky))).toMatchObject(passed);
    const world = prepareUpdate(addWarning('KP637'));
    expect(runPreflight(world)).toMatchObject(stopAt('KP637'));
    expect(world.runScript('migrate.sh', ['--yes', ...accept('KP637')])).toMatchObject(passed);
    expect(runPreflight(world)).toMatchObject(passed);
  });

  it.each([
    ['Do not migrate yet: the VIPs can go down.', 'KP636', 0],
    [
      'As configured, the migration gains almost nothing.\n#           Unread files may change it.',
      'KP636',
      0,
    ],
    ['As configured, the migration gains almost nothing.', 'KP210', 0],
    ['As configured, the migration gains almost nothing.', 'KP636', 1],
  ])('of a cluster of 1.0.0 with the verdict "%s" ends at %s with %i', (verdict, code, status) => {
    const world = prepareUpdate(addWarning(code));
    rmSync(join(world.folder, 'work/risks'));
    const stored = 'work/scripts/migrate.sh';
    world.writeFile(stored, world.readFile(stored)?.replace(/(?<=^# Verdict +)\w.*/m, verdict) ?? '');
    expect(runPreflight(world)).toMatchObject({ status });
  });

  it('passes a risk that a member of the cluster shows', () => {
    const world = prepareUpdate(risky);
    const call = (node: string): StubRun =>
      world.callScriptFunctions(
        'migrate.sh',
        `changing=yes cluster[missing]='lb3 '; report_risk KP771 lease ${node}; exit "$problems"`,
      );
    expect([call('lb2'), call('lb3')]).toMatchObject([passed, stopAt('KP771')]);
  });
});

describe('a risk that only the nodes show', () => {
  function leaseAddresses(plan: Plan): StubWorld {
    const world = track(new StubWorld(plan));
    const line = '2: eth0    inet 192.0.2.${STUB_NODE#lb}/24 scope global dynamic eth0';
    world.writeFile('hook', `if [[ "$name $*" == 'ip -o addr show' ]]; then echo "${line}"; fi\n`);
    return world;
  }

  it('stops each step, until the option or kp2pcm.yaml accepts it', () => {
    const world = leaseAddresses(safe);
    expect(runPreflight(world)).toMatchObject(stopAt('KP771'));
    expect(world.runScript('migrate.sh', ['--step', 'prepare'])).toMatchObject(stopAt('KP771'));
    expect(runPreflight(world, ...accept('KP771'))).toMatchObject(passed);
    const companion = parseCompanion('accepted: [{ message: KP771, reason: reserved }]');
    expect(runPreflight(leaseAddresses(planNodes(pair, { companion }).plan))).toMatchObject(passed);
  });

  it('is a power-off in a script that kp2pcm has not read', () => {
    const files = track(new StubWorld(safe));
    files.writeFile('master.sh', `#!/bin/sh\n. ${files.folder}/fence.sh\n`);
    files.writeFile('fence.sh', 'ipmitool -H peer -P s3cret \\\n  chassis power off\n');
    const { plan } = planNodes(renderVrrpPair({ lines: `notify_master ${files.folder}/master.sh` }));
    const run = runPreflight(track(new StubWorld(plan)));
    expect(run).toMatchObject(stopAt('KP776'));
    expect(run.output).toContain('/fence.sh:1 can power off');
    expect(run.output).not.toContain('s3cret');
  });

  it('is a health checker without the password of its key, until the advised file has it', () => {
    const before = `SSL {\npassword s3cret\nkey /etc/key.pem\n}
      virtual_server 192.0.2.1 443 {\nprotocol TCP\nreal_server 192.0.2.9 443 {\nSSL_GET {\nurl {\npath /\n}\n}\n}\n}\n`;
    const world = track(new StubWorld(planNodes(renderVrrpPair({ before })).plan));
    world.editScript('migrate.sh', /(?<=local node file=)\/etc\/keepalived(?=\S+secret)/, '$STUB_WORLD');
    world.editScript('migrate.sh', /"include \$file"/, '"include /etc/keepalived/${file##*/}"');
    const call = (): StubRun =>
      world.callScriptFunctions(
        'migrate.sh',
        'reachable_nodes=(lb2); report_missing_checker_password; exit "$problems"',
      );
    expect(call()).toMatchObject(stopAt('KP779'));
    world.writeFile('keepalived-checker.secret', '  password s3cret\n');
    expect(call()).toEqual({ status: 0, output: '' });
  });
});
