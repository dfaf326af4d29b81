import { join } from 'node:path';
import { commandLineFindings } from '../diagnostics/catalogue.ts';
import { renderSurvey } from '../survey/render-survey.ts';
import {
  findClusters,
  readHostConfiguration,
  type SkippedHost,
  type SurveyedCluster,
  type SurveyedHost,
  summarizeHostGroupAsCluster,
} from '../survey/survey.ts';
import {
  createKp2pcmCommandFormatter,
  formatHostArgument,
  type HostFile,
} from '../survey/translation-command.ts';
import type { Translation } from '../translation.ts';
import { statIfExists } from './disk-file-tree.ts';
import { findHosts } from './find-hosts.ts';
import { kp2pcmYamlName, parseFileArgumentsIntoNodes } from './inputs.ts';
import { formatCommandLineArguments } from './output-directory-origin.ts';
import { type CommandResult, failWithUsageError, type Session, toCommandResult } from './session.ts';
import { openInputFiles, translateFiles } from './translate-files.ts';

/** Runs `kp2pcm survey PATHS…`, which finds the clusters among many hosts and reports what each migration needs. */
export async function runSurveyCommand(originalSession: Session): Promise<CommandResult> {
  const { format, ...options } = originalSession.options;
  const session = { ...originalSession, options };
  const { cwd } = session.io;
  const files = findHosts(session.words, cwd);
  const hosts: (SurveyedHost | SkippedHost)[] = [];
  for (const file of files) hosts.push(await readKeepalivedConfOfHost(file, session));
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
  for (const group of groups) {
    const members = group.hosts.map(({ file }) => file);
    const translation =
      group.status === 'ambiguous' ? undefined : await translateConfigsOfOneCluster(members, session);
    clusters.push(
      summarizeHostGroupAsCluster(group, translation && { ...translation, command: writeCommand(members) }),
    );
  }
  return toCommandResult(renderSurvey({ format: 'kp2pcm.survey/1', clusters, skipped }, format));
}

async function readKeepalivedConfOfHost(
  file: HostFile,
  session: Session,
): Promise<SurveyedHost | SkippedHost> {
  const inputFiles = await openInputFiles({ ...session, words: [formatHostArgument(file)] });
  if ('exitCode' in inputFiles)
    return { ...file, reason: inputFiles.diagnostics?.[0]?.summary ?? 'it cannot be read' };
  // If the file is HOST/keepalived.conf, treat the directory HOST as a copy of the host's /etc/keepalived. For example,
  // `include /etc/keepalived/vips.conf` then reads HOST/vips.conf.
  const nodes = inputFiles.input.nodes.map((node) =>
    node.path === 'keepalived.conf' ? { ...node, absoluteIncludes: 'own-tree' as const } : node,
  );
  return readHostConfiguration(file, { ...inputFiles.input, nodes });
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
  const hasKp2pcmYaml = statIfExists(join(root, kp2pcmYamlName)) !== undefined;
  const options = hasKp2pcmYaml ? session.options : { ...session.options, companion: false as const };
  const translated = await translateFiles({ ...session, words, options });
  return 'exitCode' in translated ? { diagnostics: translated.diagnostics ?? [] } : translated;
}
