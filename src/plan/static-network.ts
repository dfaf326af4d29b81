import type { Plan } from './plan.ts';

/** The path of the generated script that keeps the static addresses, routes and rules of a node. */
export const staticScriptPath = '/usr/local/sbin/kp2pcm-static-network';

export function hasStaticEntries({ files }: Plan): boolean {
  return files.some(({ path }) => path === staticScriptPath);
}
