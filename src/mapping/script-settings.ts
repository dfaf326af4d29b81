import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import { defaultKeepalivedUmask } from '../keepalived/umask.ts';

/** The parameters that all agents for scripts have. They come from global_defs. */
export const scriptSettingNames = ['umask', 'script_security', 'use_symlink_paths'] as const;

export type ScriptSettings = Readonly<Partial<Record<(typeof scriptSettingNames)[number], string>>>;

/** Leaves out the parameters that have the default value of the agents. */
export function formatScriptSettings({ globals }: NodeConfiguration): ScriptSettings {
  const umask = globals.umask.value;
  return {
    ...(umask !== defaultKeepalivedUmask && { umask: umask.toString(8).padStart(4, '0') }),
    ...(globals.hasScriptSecurity && { script_security: 'true' }),
    ...(globals.usesSymlinkPaths.value && { use_symlink_paths: 'true' }),
  };
}
