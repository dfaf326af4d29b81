import { isReleaseAtLeast, type Release } from '../../grammar/source/release.ts';
import { parseVrrpAndBfdDumps } from './daemon-reading.ts';
import { endOfCheckerDump, parseLvsDump } from './daemon-servers.ts';
import { hasInterfacesSection, isBfdDumpComplete, isVrrpDumpComplete } from './dump.ts';
import { findMissingInterfacesInLog, type HostRequirements } from './named-things.ts';
import { endOfDump } from './old-dumps.ts';
import type { ParsedSettings } from './reading.ts';
import type { DaemonRun, KeepalivedSandbox } from './stage.ts';

/**
 * How Keepalived reacts to a configuration. It either runs (`accepted`) or exits with an error (`refused`). `crashes`
 * and `never ends` are caused by bugs in Keepalived.
 */
export type Verdict = 'accepted' | 'refused' | 'crashes' | 'never ends';

export interface DaemonRequest {
  readonly file: string;
  readonly configId: string;
  readonly named: HostRequirements;
  /** The sandbox in which Keepalived runs. The configuration file must already have been copied into it. */
  readonly stage: KeepalivedSandbox;
  /** True if the file has LVS configuration, so that Keepalived's checker process must be run too. */
  readonly hasServers: boolean;
}

/**
 * Runs the real Keepalived on a configuration file. Returns whether Keepalived accepts the file, and the values that it
 * parsed. The steps are `--config-test`, a dump of the VRRP process, and a dump of the LVS checker process.
 */
export async function parseWithRealKeepalived(
  request: DaemonRequest,
): Promise<{ verdict: Verdict; reading?: ParsedSettings }> {
  const { file, configId, named, stage, hasServers } = request;
  const { release } = stage.judge;
  const words = isReleaseAtLeast(release, '1.3.0') ? ['--config-id', configId] : [];
  const interfaces = [...named.interfaces];
  // Run `--config-test`, create the interfaces that it reports as missing, and try again. Stop after three rounds,
  // because some interfaces can never be created.
  const canTest = isReleaseAtLeast(release, '2.0.4');
  for (let round = 0; canTest && round < 3; round++) {
    const test = await stage.runKeepalived(file, ['--config-test', ...words]);
    // Skip the configuration test after a timeout. In 2.2.7 it can hang on a file with which the daemon runs normally.
    if (test.timedOut) break;
    if (hasCrashed(test)) return { verdict: 'crashes' };
    const missing = findMissingInterfacesInLog(test.output).filter((name) => !interfaces.includes(name));
    if (missing.length > 0) {
      interfaces.push(...missing);
      stage.setInterfaces(interfaces);
      continue;
    }
    // Trust the exit status only from Keepalived 2.2 on. Older releases also report failure for a mere unknown keyword.
    if (isReleaseAtLeast(release, '2.2.0') && hasConfigTestFailed(test)) return { verdict: 'refused' };
    break;
  }
  const noBfd = isReleaseAtLeast(release, '2.0.0') ? ['--no_bfd'] : [];
  const log = ['--dont-fork', '--log-console', '--log-detail', '--dump-conf', ...words];
  const isDumpComplete = (output: string) => hasVrrpDumpEnded(output, release);
  const run = await stage.runKeepalived(file, ['--vrrp', ...noBfd, ...log], isDumpComplete, dumpTimeoutMs);
  // Up to Keepalived 2.0, the parent process keeps running after its VRRP process has rejected the configuration. For
  // these releases, a timeout therefore means that the file was refused.
  const parentSurvivesRefusal = !isReleaseAtLeast(release, '2.1.0');
  // Treat a dump that has reached the list of interfaces as complete. That list comes last, and with very many
  // interfaces the time limit expires before it ends.
  if (!isDumpComplete(run.output) && !hasInterfacesSection(run.output))
    return { verdict: run.timedOut && !parentSurvivesRefusal ? 'never ends' : 'refused' };
  const sessions = named.hasBfd && isReleaseAtLeast(release, '2.2.0') ? await dumpBfdSessions(request) : '';
  const reading = new Map(parseVrrpAndBfdDumps(run.output, sessions, named.users, release));
  // Read the virtual servers only from Keepalived 2.2 on, because older releases use other field names in the dump.
  if (hasServers && isReleaseAtLeast(release, '2.2.0')) {
    const options = ['--check', ...noBfd, ...log];
    const { output, timedOut } = await stage.runKeepalived(file, options, hasCheckerDumpEnded, dumpTimeoutMs);
    if (timedOut || output.includes(checkerCrashMessage)) return { verdict: 'accepted', reading };
    reading.set(checkerProcessKey, hasCheckerDumpEnded(output) ? 'runs' : 'ends');
    for (const [key, value] of parseLvsDump(output, named.users)) reading.set(key, value);
  }
  return { verdict: 'accepted', reading };
}

/**
 * Runs Keepalived to get the configuration dump of its BFD process. This needs a separate run, because the dumps of the
 * BFD and VRRP processes would be mixed up in one log.
 */
async function dumpBfdSessions({ file, configId, stage }: DaemonRequest): Promise<string> {
  const options = ['--check', '--dont-fork', '--log-console', '--log-detail', '--dump-conf'];
  const words = [...options, '--config-id', configId];
  // If no BFD session is configured, nothing marks the end of the dump. The run then ends at its time limit.
  return (await stage.runKeepalived(file, words, isBfdDumpComplete)).output;
}

/**
 * The time limit for a configuration dump. Without it, a dump of tens of thousands of LVS servers would take minutes.
 */
const dumpTimeoutMs = 15_000;

/**
 * The key that records whether Keepalived's LVS checker process ran. If the key is missing from the parsed values, they
 * contain no data about virtual servers.
 */
export const checkerProcessKey = 'checker process';

/**
 * The log message for a crash of Keepalived's LVS checker process. The exit status does not show such a crash, because
 * the parent process keeps running and restarts the checker.
 */
const checkerCrashMessage = 'exited due to segmentation fault';

export function hasCheckerDumpEnded(output: string): boolean {
  return [endOfCheckerDump, 'keepalived has no configuration to run', checkerCrashMessage].some((sign) =>
    output.includes(sign),
  );
}

/**
 * True if Keepalived has logged its complete VRRP dump. Also true if Keepalived reports that it has nothing to run,
 * because no dump will follow in that case.
 */
function hasVrrpDumpEnded(output: string, release: Release): boolean {
  const isEnd = isReleaseAtLeast(release, '2.2.0') ? isVrrpDumpComplete(output) : endOfDump.test(output);
  return isEnd || output.includes('keepalived has no configuration to run');
}

function hasCrashed({ status, signal }: DaemonRun): boolean {
  return signal === 'SIGSEGV' || status === 128 + 11;
}

/**
 * True if the exit status of `keepalived --config-test` means that the file is rejected. Status 0 means no problems.
 * Statuses 5 and 6 mean problems that do not prevent Keepalived from running.
 */
function hasConfigTestFailed({ status }: DaemonRun): boolean {
  if (status === undefined || status === sandboxFailureStatus) throw new Error('the stage could not be set');
  return ![0, 5, 6].includes(status);
}

/** The exit status of stage.sh when it cannot set up the sandbox for Keepalived. */
const sandboxFailureStatus = 99;
