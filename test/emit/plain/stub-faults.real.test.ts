import { afterAll, describe, expect, it } from 'vitest';
import { runsEverything } from '../../all-inputs.ts';
import { findProblemAfterReboot } from '../../tools/faults/play.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { copyForTest, describeHealthyState, PlainWorld } from './plain-world.ts';

// The scripts of a pair with a quorum device have all commands of a pair without one.
const pair = PlainWorld.create(renderVrrpPair(), { quorumDevice: 'witness' });
const migrated = pair.copy().runToEnd('migrate.sh');
const rolledBack = migrated.copy().runToEnd('rollback.sh');
afterAll(() => {
  for (const world of [pair, migrated, rolledBack]) world.remove();
});

/** Matches the commands after whose failure the scripts continue, because it does no harm or they try again. */
const optionalCommand =
  /: (?:systemctl (?:reset-failed|mask|kill --signal=SIGSTOP) |nft |ip -4 route del |ip addr del .* lo$|rm .*\.undo$)/;

/** Returns the program of a call, with the subcommand of pcs and systemctl. */
const getKind = (call: string): string => /: ((?:pcs|systemctl) \S+|\w+)/.exec(call)?.[1] ?? call;

/**
 * Lists the changing commands of the last run. Without KP2PCM_ALL, it lists only the first command of each usual kind. If
 * that runs on both nodes, it is listed only for lb2, where its failure leaves the nodes in different states.
 */
function listCommandsToFail(world: PlainWorld, usualKinds: readonly string[]) {
  const calls = world.listChanges().filter((call) => !optionalCommand.test(call));
  const isRepeatedOnLb2 = (call: string) =>
    calls.some((other) => other !== call && other.replace('lb2:', 'lb1:') === call);
  const all = calls.map((call, index) => {
    const turn = calls.slice(0, index + 1).filter((other) => other === call).length;
    const title = `${call.replaceAll(world.stateDirectory, 'STATE').slice(0, 100)}${turn > 1 ? ` (call ${turn})` : ''}`;
    return [title, call, turn] as const;
  });
  if (runsEverything) return all;
  const candidates = all.filter(([, call]) => !isRepeatedOnLb2(call));
  return usualKinds.map((kind) => {
    const first = candidates.find(([, call]) => getKind(call) === kind);
    if (!first) throw new Error(`the script has no command of the kind ${kind}`);
    return first;
  });
}

/** Runs rollback.sh without a fault, and checks that it restores the state from before the migration. */
function expectCompleteRollback(world: PlainWorld): void {
  world.removeInjectedFault();
  expect(world.runToEnd('rollback.sh').describeState()).toEqual(describeHealthyState('keepalived'));
  expect(world.listLeftoverFiles()).toEqual([]);
}

const adviceByStep: Readonly<Record<string, string>> = {
  2: 'Nothing has been changed.',
  3: 'Keepalived is still in charge. Run: bash',
  4: 'Keepalived is still in charge. Run: bash',
  6: 'Failover may not be possible now. Run: bash',
};

describe('the plain migrate.sh', () => {
  const unmanage = 'lb1: pcs -f new.xml resource unmanage VI_1';
  // These commands fail in each step that changes something, and at each stage of the cutover.
  const usualKinds = [
    'scp',
    'pcs cluster',
    'pcs quorum',
    'systemctl disable',
    'systemctl kill',
    'pcs resource',
  ];

  it.each([...listCommandsToFail(migrated, usualKinds), [unmanage, unmanage, 1] as const])(
    'stops with advice and can be rolled back if this command fails on %s',
    (_, call, turn) => {
      const world = copyForTest(pair);
      world.injectFault(call, { turn });
      const { status, output } = world.run('migrate.sh');
      const step = output.match(/^\d(?=\. )/gm)?.at(-1) ?? '';
      expect(output).toContain(`The VIP 192.0.2.1 is on lb1.\n${adviceByStep[step]}`);
      expect(status).toBe(1);
      // The boot guard runs after the stop, and the kill runs on all nodes at once.
      const afterStop = /: systemctl (?:reset-failed|enable|kill \S+) keepalived/;
      const calls =
        call === unmanage
          ? world.listCallsOfLastRun().filter((one) => !one.includes(' show '))
          : world.listChanges();
      expect(calls.filter((later) => later === call || !afterStop.test(later)).at(-1)).toBe(call);
      expect(findProblemAfterReboot(world, output)).toBe('');
      if (step !== '6') expect(world.listSystemdUnits('on').join()).toMatch(/lb1-keepalived.*lb2-keepalived/);
      expectCompleteRollback(world);
    },
  );

  it('stops with advice and can be rolled back if it gets SIGTERM during the kill', () => {
    const world = copyForTest(pair);
    world.injectFault('lb2: systemctl kill --signal=SIGKILL keepalived.service', {
      code: 'kill -TERM "$(<"$STUB_WORLD/main")"',
    });
    expect(world.run('migrate.sh')).toEqual({
      status: 1,
      output: expect.stringContaining(`${adviceByStep[6]}`),
    });
    expectCompleteRollback(world);
  });

  it('finishes and says so if Keepalived cannot be masked', () => {
    const world = copyForTest(pair);
    world.injectFault('lb2: systemctl mask keepalived');
    expect(world.run('migrate.sh')).toEqual({
      status: 0,
      output: expect.stringContaining('is only disabled'),
    });
    expect(world.describeState()).toEqual(describeHealthyState('pacemaker'));
  });
});

describe('the plain rollback.sh', () => {
  // These commands fail before, during and after the handover of the VIP.
  const usualKinds = ['pcs property', 'ip', 'systemctl start', 'pcs cluster', 'rm'];

  it.each(listCommandsToFail(rolledBack, usualKinds))(
    'stops with advice, and a second run finishes, after a failure of %s',
    (_, call, turn) => {
      const world = copyForTest(migrated);
      world.injectFault(call, { turn });
      const { status, output } = world.run('rollback.sh');
      expect(output).toMatch(
        /The VIP 192\.0\.2\.1 is on lb1\.\n.* run rollback\.sh again\.\n(?:.* reboot.*\n)?$/,
      );
      expect([status, findProblemAfterReboot(world, output)]).toEqual([1, '']);
      expectCompleteRollback(world);
    },
  );
});
