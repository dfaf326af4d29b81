import {
  type AgentName,
  agentText,
  getAgentInstallPath,
  mailAlertPath,
} from '../../../templates/agents/index.ts';
import { installFiles } from './machine.ts';

/**
 * Installs kp2pcm's agents in Pacemaker's agent directory, and returns a function that removes them. It runs once
 * before all tests that use pcs or crmsh, because those tests run in parallel and share the agents.
 */
export default function installShippedAgents(): () => void {
  // Install nothing if the tests do not run as root. The tests that need the agents report that root is required.
  if (process.getuid?.() !== 0) return () => {};
  const { mail, ...agents } = agentText;
  return installFiles([
    ...Object.entries(agents).map(([name, content]) => ({
      path: getAgentInstallPath(name as AgentName),
      content,
      mode: '0755',
    })),
    { path: mailAlertPath, content: mail, mode: '0755' },
  ]);
}
