// The plan of an output directory also shows settings that its recorded options lack.
import { resolve } from 'node:path';
import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { commandLineFindings } from '../../diagnostics/catalogue.ts';
import type { Plan } from '../../plan/plan.ts';
import type { TranslateOptions } from '../../plan/translate-options.ts';
import type { Options } from '../command-options.ts';
import { statIfExists } from '../input/disk-file-tree.ts';
import type { Session } from '../session.ts';

/** The translation takes two options from the earlier plan. Returns that plan, and the defaults of those that are unset. */
export function applyUnsetToEarlierPlan(
  plan: Plan,
  { unset = [], agents }: Options,
): Pick<TranslateOptions, 'earlierPlan' | 'agents'> {
  const becomesStandard = agents === 'standard' || unset.includes('agents');
  return {
    earlierPlan: unset.includes('clusterName') ? { ...plan, cluster: { ...plan.cluster, name: '' } } : plan,
    ...(becomesStandard && { agents: 'standard' }),
  };
}

/** Reports that the earlier plan was made with a kp2pcm.yaml, and that the new translation lacks it. */
export function reportLostCompanion(plan: Plan, { options, io }: Session, isFound: boolean): Diagnostic[] {
  const { companion, unset } = options;
  const sources = Array.isArray(plan.sources) ? plan.sources : [];
  const earlier = sources.find((source) => !plan.nodes.some(({ file }) => file === source));
  if (earlier === undefined || companion === false || unset?.includes('companion')) return [];
  if (companion === undefined ? isFound : statIfExists(resolve(io.cwd, companion))) return [];
  return [
    report(commandLineFindings.settingLost, {
      summary: `the output directory was written with ${earlier}, but that file is not found`,
      detail: `It is not ${companion === undefined ? 'in the common directory of the configurations' : `at ${companion}`}.`,
      help: 'restore the file, or name it with --companion FILE; to remove its settings, add --unset companion',
    }),
  ];
}

/** For a directory without a usable record of its options, reports each protection that the new plan lacks. */
export function reportLostProtection(
  earlier: Plan,
  plan: Plan,
  { unset, fencing, quorum }: Options,
): Diagnostic[] {
  const reportOption = (what: string, flag: string, value: string) =>
    report(commandLineFindings.settingLost, {
      summary: `the plan in the output directory has ${what}, but kp2pcm.sha256 does not record its options`,
      help: `give all its options again, such as --${flag} ${value}; to remove that one, add --unset ${flag}`,
    });
  // Without an option, the policy follows from the nodes, the quorum device and the fencing.
  const isQuorumLost =
    earlier.cluster.quorumPolicy !== 'ignore' &&
    plan.cluster.quorumPolicy === 'ignore' &&
    earlier.nodes.length === plan.nodes.length &&
    earlier.cluster.fencing === 'none' &&
    !earlier.cluster.quorumDevice &&
    !quorum &&
    !unset?.includes('quorum');
  return [
    ...(earlier.cluster.quorumDevice && !plan.cluster.quorumDevice && !unset?.includes('quorumDevice')
      ? [reportOption('a quorum device', 'quorum-device', 'HOST')]
      : []),
    ...(earlier.cluster.watchdog && !plan.cluster.watchdog && !fencing && !unset?.includes('fencing')
      ? [reportOption('a watchdog', 'fencing', 'watchdog')]
      : []),
    ...(isQuorumLost ? [reportOption('a quorum policy', 'quorum', earlier.cluster.quorumPolicy)] : []),
  ];
}
