import { expect, it } from 'vitest';
import {
  CrmSimulation,
  createExternalProgramRunner,
  type RunProgram,
} from '../../src/cli/verify/crm-simulation.ts';
import { renderCibXml } from '../../src/emit/targets/cib.ts';
import { Comparison } from '../../src/verify/compare.ts';
import { chooseFailureScenarios } from '../../src/verify/scenarios.ts';
import { useTemporaryDirectory } from '../cli/cli-run.ts';
import { buildExampleKeepalivedConf } from '../example-clusters.ts';
import { translateNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { toVerificationSubject } from './play.ts';

const { path } = useTemporaryDirectory();

it.skipIf(!requireTool('crm_simulate'))(
  'verify simulates all pairs of failed checks with about eight runs of crm_simulate per instance',
  async () => {
    const instances = 6;
    const [a, b] = [150, 100].map((priority) => buildExampleKeepalivedConf({ priority, instances }));
    const subject = toVerificationSubject(translateNodes({ a: a ?? '', b: b ?? '' }));
    if (!subject) throw new Error('the example cannot be translated');
    const scenarios = chooseFailureScenarios(subject.elections, { count: 0, seed: 1 }).scenarios.filter(
      (events) => events.every((event) => 'object' in event && event.object.kind === 'script'),
    );
    let runs = 0;
    const run: RunProgram = (...call) => {
      runs++;
      return createExternalProgramRunner(process.env)(...call);
    };
    const simulation = new CrmSimulation(renderCibXml(subject.plan), subject, { run, directory: path() });
    const comparison = new Comparison(subject, simulation);
    await comparison.runScenarios(scenarios, 2);
    expect(comparison.getVerificationResult()).toMatchObject({ scenarios: 276, differences: [] });
    // Allow 8 runs per resource group: 4 combinations of track script results, times 2 nodes that the group may start
    // on.
    expect(runs).toBeLessThanOrEqual(2 + instances * 8);
  },
);
