import type { Diagnostic } from '../../../grammar/source/diagnostic.ts';
import { reportFeaturesUnsupportedInPlainMode } from '../../emit/plain/refusals.ts';
import { judgePlan, listOpenRisks } from '../../emit/report/gain-and-cost/verdict.ts';
import type { Plan } from '../../plan/plan.ts';

/**
 * Returns the lines that follow a migrate.sh on standard output. Without them, the warnings and the verdict look as if
 * the command had failed.
 */
export function explainPrintedScript(script: string, plan: Plan, diagnostics: readonly Diagnostic[]): string {
  if (judgePlan(plan).level === 'stay')
    return '\nThe script is complete, but do not run it: see the verdict.\n';
  const condition = listOpenRisks(plan).length > 0 ? ', but act on the verdict before you run it' : '';
  const steps = plan.plain ? listStepsForPlainScript(plan) : listStepsForFullScript(script);
  const offersPlain = !plan.plain && reportFeaturesUnsupportedInPlainMode(plan, diagnostics).length === 0;
  return [
    '',
    `The script is complete${condition}. If you have saved it as migrate.sh:`,
    ...steps.map((step, index) => `  ${index + 1}. ${step}`),
    ...(offersPlain ? ['For a much shorter script that you can read in full, add --plain.'] : []),
    '',
  ].join('\n');
}

function listStepsForFullScript(script: string): string[] {
  const pageLength = script.split('\n').findIndex((line) => line.startsWith('# Below this line'));
  return [
    `Read its first page, lines 1 to ${pageLength}. The rest is fixed code of kp2pcm.`,
    'Copy it to a node, and check the nodes as root: bash migrate.sh --step preflight',
    'Migrate: bash migrate.sh (it asks first, and writes rollback.sh)',
  ];
}

function listStepsForPlainScript({ nodes }: Plan): string[] {
  const names = nodes.flatMap(({ variable }) => variable ?? []);
  const hint = names.length > 0 ? ' (with the real names of the nodes)' : '';
  return [
    'Read its numbered steps. The appendices have the functions that they use.',
    `Copy it to a node, and run it as root: ${['bash migrate.sh', ...names].join(' ')}${hint}`,
  ];
}
