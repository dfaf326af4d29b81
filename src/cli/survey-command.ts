import { join, resolve } from 'node:path';
import { commandLineFindings } from '../diagnostics/catalogue.ts';
import type { Translation } from '../pipeline/input-and-result.ts';
import {
  createKp2pcmCommandFormatter,
  formatHostArgument,
  type HostFile,
} from '../pipeline/translation-command.ts';
import { buildDefaultClusterName } from '../plan/cluster-name.ts';
import { assignDistinctClusterNames } from '../survey/cluster-names.ts';
import { renderSurvey } from '../survey/render-survey.ts';
import {
  findClusters,
  type SkippedHost,
  type SurveyedCluster,
  type SurveyedHost,
  summarizeHostGroupAsCluster,
} from '../survey/survey.ts';
import { resolveRealPath, statIfExists } from './input/disk-file-tree.ts';
import { type FoundHost, findHosts } from './input/find-hosts.ts';
import { companionFileName, findKeepalivedConf, parseFileArgumentsIntoNodes } from './input/inputs.ts';
import { readKeepalivedConfOfHost } from './input/read-host.ts';
import { translateFiles } from './input/translate-files.ts';
import { formatCommandLineArguments } from './output-directory/output-directory-origin.ts';
import { type CommandResult, failWithUsageError, type Session, toCommandResult } from './session.ts';

/** Runs `kp2pcm survey PATHS…`, which finds the clusters among many hosts and reports what each migration needs. */
export async function runSurveyCommand(originalSession: Session): Promise<CommandResult> {
  const { format, ...options } = originalSession.options;
  const session = { ...originalSession, options };
  const { cwd } = session.io;
  const hosts = await readHosts(findHosts(session.words, cwd), session);
  const skipped = hosts.filter((host) => 'reason' in host);
  const groups = findClusters(hosts.filter((host) => 'instances' in host));
  if (groups.length === 0)
    return failWithUsageError(commandLineFindings.noHosts, {
      summary: `no configuration with a vrrp_instance was found in ${session.words.join(', ')}`,
      notes: skipped.slice(0, 10).map(({ path, reason }) => ({ text: `${path}: ${reason}` })),
      help: 'give a directory with HOST/etc/keepalived/keepalived.conf or HOST.conf for each host',
    });
  const writeCommand = createKp2pcmCommandFormatter(formatCommandLineArguments([], options, cwd));
  const clusters: SurveyedCluster[] = [];
  const names = assignDistinctClusterNames(groups.map((group) => group.hosts.map(({ file }) => file)));
  for (const [index, group] of groups.entries()) {
    const members = group.hosts.map(({ file }) => file);
    const name = names[index] ?? '';
    // A quorum device tells its clusters apart by their names.
    const needsName = options.quorumDevice !== undefined && name !== buildDefaultClusterName(members);
    const flags = needsName ? [`--cluster-name=${name}`] : [];
    const translation =
      group.status === 'ambiguous' ? undefined : await translateConfigsOfOneCluster(members, session);
    const result = translation && { ...translation, command: writeCommand(members, flags) };
    clusters.push(summarizeHostGroupAsCluster(name, group, result));
  }
  return toCommandResult(renderSurvey({ format: 'kp2pcm.survey/1', clusters, skipped }, format));
}

/** Reads the hosts that were found. A file that the configuration of a host includes is not a host itself. */
async function readHosts(
  found: readonly FoundHost[],
  session: Session,
): Promise<(SurveyedHost | SkippedHost)[]> {
  const hosts: (SurveyedHost | SkippedHost)[] = [];
  const includedFiles = new Set<string>();
  for (const { name, path, reason, mayBeIncluded } of found) {
    const absolute = resolve(session.io.cwd, path);
    if (mayBeIncluded && includedFiles.has(resolveRealPath(findKeepalivedConf(absolute) ?? absolute)))
      continue;
    if (reason !== undefined) {
      hosts.push({ name, path, reason });
      continue;
    }
    const reading = await readKeepalivedConfOfHost({ name, path }, session);
    hosts.push(reading.host);
    for (const file of reading.includedFiles) includedFiles.add(file);
  }
  return hosts;
}

/**
 * Translates the configurations of one cluster that `kp2pcm survey` has found. The arguments are the same as in the
 * command that the survey report suggests for this cluster.
 */
async function translateConfigsOfOneCluster(
  hosts: readonly HostFile[],
  session: Session,
): Promise<Pick<Translation, 'plan' | 'diagnostics'>> {
  const words = hosts.map(formatHostArgument);
  const { root } = parseFileArgumentsIntoNodes({ words, cwd: session.io.cwd }).value;
  // If kp2pcm.yaml does not exist, tell the translation not to look for it. Otherwise the translation would list the
  // whole directory to find misspellings such as kp2pcm.yml. Doing that for every cluster makes a large survey slow.
  const hasCompanion = statIfExists(join(root, companionFileName)) !== undefined;
  const options = hasCompanion ? session.options : { ...session.options, companion: false as const };
  const translated = await translateFiles({ ...session, words, options });
  return 'exitCode' in translated ? { diagnostics: translated.diagnostics ?? [] } : translated;
}
