import { agentText } from '../../../templates/agents/index.ts';
import type { Plan, PlanFile } from '../../plan/plan.ts';

/** Returns the name under which the library has the content of a file. Some wrappers differ only in their names. */
export function findAgentOfFile({ path, content }: PlanFile): string | undefined {
  const names = Object.entries(agentText).flatMap(([name, text]) => (text === content ? name : []));
  return names.find((name) => path.endsWith(`/${name}`)) ?? names[0];
}

export function listAgentsOfPlan({ files }: Plan): string[] {
  return [...new Set(files.flatMap((file) => findAgentOfFile(file) ?? []))];
}
