import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { agentText } from '../../templates/agents/index.ts';

declare module 'vitest' {
  interface ProvidedContext {
    readonly agentFolder: string;
  }
}

/**
 * Writes each resource agent as an executable file into a temporary directory. Vitest calls this function once before
 * all tests. Returns a cleanup function that removes the directory.
 */
export default function writeAgents(project: TestProject): () => void {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-agents-'));
  // Make the directory readable for everyone, because ocf-tester runs the meta-data action as another user.
  chmodSync(folder, 0o755);
  for (const [name, text] of Object.entries(agentText))
    writeFileSync(join(folder, name), text, { mode: 0o755 });
  project.provide('agentFolder', folder);
  return () => rmSync(folder, { recursive: true });
}
