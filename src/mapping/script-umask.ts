import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import { usualUmask } from '../keepalived/umask.ts';

/**
 * Returns the `umask` parameter for the agents that run scripts on this node, or undefined if the agents'
 * default is right.
 */
export function formatUmask({ globals }: NodeConfiguration): string | undefined {
  const { value } = globals.umask;
  return value === usualUmask ? undefined : value.toString(8).padStart(4, '0');
}
