import type { ManualStep } from '../../../plan/plan.ts';
import { joinWithAnd } from '../../../text/phrases.ts';
import { listSourcePositions } from '../../contribution.ts';
import type { RuleContext } from '../../rule.ts';
import { buildTrackedObjectKey } from '../choice/check-targets.ts';

/** Returns a task for each check that still runs, and that starts or restarts a service of the cluster. */
export function listStepsForRestartingChecks({ services }: RuleContext): ManualStep[] {
  const managed = new Set(services.all.flatMap(({ units }) => units));
  return services.analysedChecks
    .filter((check) => !services.replacedCheckKeys.has(buildTrackedObjectKey(check)))
    .flatMap(({ name, inScript, definitions }) =>
      inScript.flatMap(({ unit, unitStarts = [] }): ManualStep[] => {
        if (!managed.has(unit) || unitStarts.length === 0) return [];
        const commands = joinWithAnd([...new Set(unitStarts.map((command) => `\`${command.name}\``))]);
        return [
          {
            title: `Remove the start of ${unit} from vrrp_script ${name}`,
            instruction:
              `The check still runs ${commands}. So it can start ${unit} where Pacemaker has stopped it, ` +
              'and Pacemaker can count a restart as a failure. Let the script exit with 1 instead. ' +
              `Make sure that it also fails if \`systemctl is-active ${unit}\` fails, so that kp2pcm still finds the service. ` +
              `Pacemaker restarts ${unit} after a crash, but not after a hang, which then only fails the check. ` +
              'Before a rollback, undo this edit.',
            when: 'after',
            from: listSourcePositions(definitions),
          },
        ];
      }),
    );
}
