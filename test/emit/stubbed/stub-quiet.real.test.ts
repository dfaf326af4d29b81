import { describe, expect, it, onTestFinished } from 'vitest';
import { samplePlans } from '../sample-plans.ts';
import { StubWorld } from '../worlds/stub-world.ts';

function createWorld(name: string): StubWorld {
  const plan = samplePlans[name];
  if (!plan) throw new Error(`no sample plan ${name}`);
  const world = new StubWorld(plan);
  onTestFinished(() => world.remove());
  return world;
}

describe('the output of a command', () => {
  it('goes only to the log if the command succeeds, except for its warnings', () => {
    const world = createWorld('pair');
    const commands = `log_file=$STUB_WORLD/log; run printf '%s\\n' Destroying 'lb2 warn take care'`;
    expect(world.callScriptFunctions('migrate.sh', commands).output).toMatch(
      /^\+ .*\nWarning: lb2: take care\n$/,
    );
    expect(world.readFile('log')).toBe('Destroying\nlb2 warn take care\n');
  });

  it('loses what pcs 0.10 to 0.12 say about the settings of kp2pcm, but nothing else', () => {
    const expected = [
      "Warning: '100ms' is not a valid transition-delay value, use time interval (e.g. 1, 2s, 3m, 4h, ...)",
      "Warning: invalid resource options: 'check_link_status', 'proto', allowed options are: 'ip'",
      'Warning: Setting property stonith-enabled to false leaves the cluster with no enabled means to fence nodes',
      'Warning: Meta attributes of clone are not validated',
      'Deprecation Warning: Specifying a rule as multiple arguments is deprecated and might be removed',
      'Warning: Validation for node existence in the cluster will be skipped',
    ];
    const real = [
      "Warning: invalid resource options: 'proto', 'typo', allowed options are: 'ip'",
      "Warning: Resource meta attribute 'typo' has no effect on cluster resource handling",
      "Error: '100ms' is not a valid transition-delay value",
    ];
    const commands = `hide_expected_pcs_output <<'END'\n${[...expected, ...real].join('\n')}\nEND`;
    expect(createWorld('pair').callScriptFunctions('migrate.sh', commands).output).toBe(
      `${real.join('\n')}\n`,
    );
  });
});

it('a repeated warning is shown once, and does not look like a problem', () => {
  const { output } = createWorld('pair').callScriptFunctions(
    'migrate.sh',
    'warn a b; problem c; warn a b; warn a',
  );
  expect(output).toBe('Warning: a b\n!! c\nWarning: a\n');
});

describe('preflight, with a name that resolves to 127.0.1.1 and one that does not resolve,', () => {
  function runPreflight(name: string, hosts: string) {
    const world = createWorld(name);
    world.writeFile('hosts', hosts);
    return world.runScript('migrate.sh', ['--step', 'preflight']);
  }

  it('is silent if the plan has addresses', () => {
    expect(runPreflight('pair', '127.0.1.1 lb1\n')).toEqual({
      status: 0,
      // The sample's check really runs, and fails unless this machine has a haproxy.
      output: expect.not.stringMatching(/Warning(?!.*chk_haproxy fails)|!!/),
    });
  });

  it('stops if Corosync needs the names', () => {
    const { status, output } = runPreflight('active/active', '127.0.1.1 lb1\n');
    expect(status).toBe(1);
    expect(output).toMatch(
      /^!! The name lb2 does not resolve.*^!! lb1: lb1 resolves to a loopback address/ms,
    );
  });
});
