import type { VrrpScript } from '../../keepalived/node-configuration.ts';
import type { Rule } from '../rule.ts';
import type { UnitTest } from '../script-services/choice/unit-tests.ts';
import { scripts } from './check-kinds.ts';
import { type CheckKind, createHealthCheckTranslator } from './check-rule.ts';

export const trackUnit: Rule = {
  name: 'track-unit',
  sentence:
    'with --manage-services, systemctl is-active takes the place of a script that restarts its service or stops Keepalived',
  translateToPacemaker: (context) =>
    context.services.unitTests.flatMap((test) => {
      const parts = [
        createHealthCheckTranslator(describeUnitTest(test)).translateToPacemaker(context),
      ].flat();
      // A script that still runs has its own outcomes and messages.
      return test.isBesideScript ? parts.map((part) => ({ ...part, outcomes: [], diagnostics: [] })) : parts;
    }),
};

function describeUnitTest(test: UnitTest): CheckKind<VrrpScript> {
  const { name, unit, givesUpVips } = test;
  const immediate = 'The script stopped Keepalived at its first failure, so one failed test bans the node.';
  return {
    ...scripts,
    rule: trackUnit.name,
    replacesScript: true,
    fidelity: 'equivalent',
    checksIn: () => [test],
    agent(definition, attribute) {
      const agent = scripts.agent(definition, attribute);
      const description = `tests ${unit} for vrrp_script ${name}, and sets ${attribute} to 0 if it is active and 1 if not`;
      return agent && { ...agent, description };
    },
    outcome: ({ id }) => ({
      fate: 'approximate',
      reason: `Instead of the script, ${id} tests whether ${unit} is active, and Pacemaker restarts that unit.`,
      wayOut: 'To keep the script, translate without `--manage-services`.',
      textsByKeyword: {
        script: `${id} runs \`systemctl is-active ${unit}\` instead.`,
        user: { fate: 'not-needed', reason: 'The test of the unit runs as root.' },
        init_fail: { fate: 'not-needed', reason: 'The first result decides, as in Keepalived 2.' },
        ...(givesUpVips && { weight: immediate, fall: immediate }),
      },
      rest: { fate: 'exact', reason: `This setting applies to ${id}.` },
    }),
  };
}
