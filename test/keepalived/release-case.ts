import type { Release } from '../../grammar/source/release.ts';
import type { NodeConfiguration } from '../../src/keepalived/node-configuration.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

export const buildInstanceBlock = (lines: string) => renderVrrpInstance({ lines, addresses: [] });

export type ValueGetter = (configuration: NodeConfiguration) => unknown;

/**
 * A test case for how one Keepalived release interprets a configuration. The columns are:
 * 1. the evidence (`run`: those releases were run; `source`: their source code was read),
 * 2. the release to test,
 * 3. the configuration,
 * 4. a function that extracts a value from the result,
 * 5. the expected value,
 * 6. the expected message codes.
 */
export type ReleaseCase = readonly [string, Release, string, ValueGetter, unknown, string[]];
