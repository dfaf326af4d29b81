import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import { judgePlan, type Verdict } from '../../src/emit/report/gain-and-cost/verdict.ts';
import { factsFormat, type NodeFacts } from '../../src/keepalived/node-facts.ts';
import { translate } from '../../src/pipeline/run-stages.ts';
import type { Plan } from '../../src/plan/plan.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { createMemoryTree } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

export interface Setup {
  /** The text before the instance VI_1. */
  readonly before?: string;
  readonly lines?: readonly string[];
  /** The content of /opt/run.sh. */
  readonly script?: string;
  readonly priorities?: readonly number[];
  /** The facts of lb1, lb2 and so on. */
  readonly facts?: readonly Partial<NodeFacts>[];
}

export const configuration = '/etc/keepalived/keepalived.conf';
const defaultPriorities = [150, 100];

export function buildNodeFiles({
  before = '',
  lines = [],
  script,
  priorities = defaultPriorities,
  facts,
}: Setup): Record<string, string> {
  const files: Record<string, string> = {};
  for (const [index, priority] of priorities.entries()) {
    const name = `lb${index + 1}`;
    const usual: NodeFacts = {
      format: factsFormat,
      name,
      keepalived: { configuration },
      addresses: [],
      servers: [],
      programs: [],
      missing: [],
    };
    files[name + configuration] = `${before}\n${renderVrrpInstance({ priority, lines })}`;
    if (script) files[`${name}/opt/run.sh`] = `#!/bin/bash\n${script}\n`;
    if (facts?.[index]) files[`${name}/kp2pcm-facts.json`] = JSON.stringify({ ...usual, ...facts[index] });
  }
  return files;
}

export function trackScript(command: string, weight = 0): Required<Pick<Setup, 'before' | 'lines'>> {
  return {
    before: `vrrp_script web {\nscript "${command}"\nweight ${weight}\n}\n`,
    lines: ['track_script {\nweb\n}'],
  };
}

interface Judged {
  readonly plan: Plan;
  readonly verdict: Verdict;
  readonly diagnostics: readonly Diagnostic[];
  readonly obstacles: readonly Diagnostic[];
}

export function judgeNodes(setup: Setup, options: TranslateOptions = {}): Judged {
  const nodes = (setup.priorities ?? defaultPriorities).map((_, index) => {
    const name = `lb${index + 1}`;
    return { name, named: true, path: name + configuration, absoluteIncludes: 'own-tree' as const };
  });
  const { plan, diagnostics } = translate({ nodes, files: createMemoryTree(buildNodeFiles(setup)), options });
  if (!plan) throw new Error(`no plan: ${JSON.stringify(diagnostics)}`);
  return {
    plan,
    verdict: judgePlan(plan),
    diagnostics,
    obstacles: diagnostics.filter(({ code }) => code.startsWith('KP69')),
  };
}
