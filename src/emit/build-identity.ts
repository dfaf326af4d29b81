import checksum from '../../build/script-code.checksum';
import { version } from '../version.ts';

/** Identifies the kp2pcm build that generated a set of files. A checksum tells builds of the same version apart. */
export interface BuildIdentity {
  readonly version: string;
  /**
   * A checksum over the shell code, templates and resource agents that are part of this kp2pcm build. It is absent for
   * releases up to 0.2.0, which did not record it.
   */
  readonly scriptCode?: string;
}

export const thisBuild: Required<BuildIdentity> = { version, scriptCode: checksum };

/** Returns the version with its checksum, such as `0.3.0 (script code 0123456789ab)`. */
export function formatVersionWithChecksum(build: BuildIdentity): string {
  return build.scriptCode === undefined
    ? build.version
    : `${build.version} (script code ${build.scriptCode})`;
}
