import { agentText } from '../../../templates/agents/index.ts';
import type { Plan, PlanFile } from '../../plan/plan.ts';

/** Returns the name under which the library has the content of a file. Several wrappers have the same content. */
export function findAgentOfFile({ content }: Pick<PlanFile, 'content'>): string | undefined {
  return Object.entries(agentText).find(([, text]) => text === content)?.[0];
}

export function listAgentsOfPlan({ files }: Plan): string[] {
  return [...new Set(files.flatMap((file) => findAgentOfFile(file) ?? []))];
}

/** Returns the name and the text of each agent that the library has. */
export function listAllAgents(): [name: string, text: string][] {
  return Object.entries(agentText).filter(([name, content]) => findAgentOfFile({ content }) === name);
}
