import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import { defaultKeepalivedUmask } from '../keepalived/umask.ts';

/**
 * Formats Keepalived's `umask` as a parameter for the resource agents that run scripts. Returns undefined if the value
 * equals the default of those agents.
 */
export function formatUmask({ globals }: NodeConfiguration): string | undefined {
  const { value } = globals.umask;
  return value === defaultKeepalivedUmask ? undefined : value.toString(8).padStart(4, '0');
}
