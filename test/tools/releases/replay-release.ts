import { isDeepStrictEqual } from 'node:util';
import { emitTarget } from '../../../src/emit/target.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { translate } from '../../../src/translate.ts';
import type { PcsDialect, TargetName } from '../../../src/translation.ts';
import { contentOfCib, contentOfPlan } from '../../emit/targets/cib-content.ts';
import type { Machine } from '../../emit/targets/machine.ts';
import { translatedCases, translationInput } from '../../fixtures.ts';
import { listUnknownParameters, omitParameters } from './newer-parameters.ts';
import type { Release } from './releases.ts';

interface Subject {
  readonly name: string;
  readonly plan: Plan;
  /**
   * The fixture's plan with commands in the syntax of this Debian release's pcs version, instead of the portable
   * syntax.
   */
  readonly own: Plan;
}

/** A method of turning a plan into a CIB, for example by running the pcs commands or by loading the crmsh file. */
interface Way {
  readonly name: string;
  readonly walk: (subject: Subject) => string | undefined;
}

/**
 * Builds the CIB of each fixture with the tools of one Debian release, and compares the CIB with the plan. Prints a
 * summary per tool and a line per failure. Returns the number of failures.
 *
 * @param only selects the fixtures whose name contains this text; an empty string selects all fixtures
 */
export function replayRelease(
  machine: Machine,
  release: Release,
  only: string,
  print: (line: string) => void,
): number {
  const chosen = translatedCases.filter(({ name }) => name.includes(only));
  const unknown = listUnknownParameters(machine);
  const subjects = chosen.map((fixture): Subject => {
    const input = translationInput(fixture);
    const planFor = (pcs: PcsDialect): Plan => {
      const { plan } = translate({ ...input, options: { ...input.options, pcs } });
      if (!plan) throw new Error(`${fixture.name} is not translated`);
      return omitParameters(plan, unknown);
    };
    return { name: fixture.name, plan: planFor('portable'), own: planFor(release.pcs) };
  });
  const remove = machine.install(subjects.flatMap(({ plan }) => plan.files));
  try {
    const version = (program: string, ...words: string[]) => machine.run([program, ...words]).split('\n')[0];
    print(
      `${release.name}: pcs ${version('pcs', '--version')}, ${version('crm', '--version')}, ${version('crm_verify', '--version')}`,
    );
    return waysOf(machine).reduce((missed, way) => missed + walkAll(way, subjects, print), 0);
  } finally {
    remove();
  }
}

function waysOf(machine: Machine): Way[] {
  const target =
    (name: TargetName, reach: (text: string) => string): Way['walk'] =>
    ({ plan }) => {
      const { value } = emitTarget(plan, name);
      return value === undefined ? undefined : reach(value);
    };
  return [
    { name: 'pcs, portable', walk: ({ plan }) => machine.buildCibWithPcs(plan).cib },
    {
      name: 'pcs, its own spelling, nothing deprecated',
      walk({ own }) {
        const { cib, said } = machine.buildCibWithPcs(own);
        const warnings = said.split('\n').filter(isOfTheCommand);
        if (warnings.length > 0) throw new Error([...new Set(warnings)].join('\n'));
        return cib;
      },
    },
    { name: 'crmsh', walk: target('configure.crm', (text) => machine.buildCibWithCrmsh(text)) },
    { name: 'cib.xml', walk: target('cib.xml', (text) => machine.accept(text)) },
  ];
}

/**
 * True if a line of pcs output is a deprecation warning. Other warnings are expected, because the chroot has no running
 * cluster and lacks the network interfaces of the plan.
 */
function isOfTheCommand(line: string): boolean {
  return /deprecat/i.test(line);
}

function walkAll({ name, walk }: Way, subjects: readonly Subject[], print: (line: string) => void): number {
  const missed: string[] = [];
  let refused = 0;
  for (const subject of subjects) {
    try {
      const cib = walk(subject);
      if (cib === undefined) refused++;
      else if (!isDeepStrictEqual(contentOfCib(cib), contentOfPlan(subject.plan)))
        missed.push(`${subject.name}: another configuration`);
    } catch (error) {
      missed.push(`${subject.name}: ${error instanceof Error ? error.message : error}`);
    }
  }
  const reached = subjects.length - missed.length - refused;
  print(
    `  ${name}: ${reached} of ${subjects.length} reached${refused > 0 ? `, ${refused} not written` : ''}`,
  );
  for (const line of missed) print(`    ${line.replaceAll('\n', '\n      ')}`);
  return missed.length;
}
