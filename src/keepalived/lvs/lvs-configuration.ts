import { keepalivedFindings } from '../findings.ts';
import type { Definitions, TrackedFile } from '../tracking/tracked-objects.ts';
import type { ScriptUser } from '../tracking/vrrp-script.ts';
import {
  type BoundDirective,
  findLinesByKeyword,
  getKeywordArgument,
  getKeywordArguments,
} from '../words/bound-directive.ts';
import type { ReadingLog } from '../words/reading-log.ts';
import { readVirtualServer, type VirtualServer } from './virtual-server.ts';
import { readVirtualServerGroup } from './virtual-service.ts';

/** The load balancing (IPVS) settings of a configuration, as Keepalived's checker process interprets them. */
export type LvsConfiguration = ReturnType<typeof readLvsConfiguration>;

/** Reads the virtual servers and their related top-level blocks, as Keepalived's checker process does. */
export function readLvsConfiguration(
  blocks: readonly BoundDirective[],
  scriptUser: ScriptUser | undefined,
  definitions: Definitions,
  log: ReadingLog,
) {
  /**
   * The virtual_server_group blocks in file order. Groups that Keepalived discards, such as empty ones, are left out.
   */
  const virtualServerGroups = findLinesByKeyword({ children: blocks }, 'virtual_server_group').flatMap(
    (block) => readVirtualServerGroup(block, log) ?? [],
  );
  // If two virtual_server_group blocks have the same name, Keepalived uses the first.
  const groups = new Map([...virtualServerGroups].reverse().map((group) => [group.name, group]));
  const allFiles = new Map([...definitions.trackFiles.values()].map((file) => [file.directive, file]));
  const allSessions = new Map(definitions.bfdInstances.map((bfd) => [bfd.directive, bfd]));
  const [files, bfdInstances] = [new Map<string, TrackedFile>(), new Set<string>()];
  const context = { groups, smtpAlert: readSmtpAlert(blocks, log), scriptUser, files, bfdInstances, log };
  const virtualServers: VirtualServer[] = [];
  for (const block of blocks) {
    const [file, bfd] = [allFiles.get(block), allSessions.get(block)];
    if (file) files.set(file.name, file);
    if (bfd?.informs.checker) bfdInstances.add(bfd.name);
    if (block.directive.words[0].value !== 'virtual_server') continue;
    const server = readVirtualServer(block, context);
    if (server) virtualServers.push(server);
  }
  return { virtualServers, virtualServerGroups, sslClient: readSslBlock(blocks, log) };
}

/** Reads whether health checks send alert mails by default. In global_defs, smtp_alert_checker overrides smtp_alert. */
function readSmtpAlert(blocks: readonly BoundDirective[], log: ReadingLog): boolean | undefined {
  const globals = findLinesByKeyword({ children: blocks }, 'global_defs').flatMap(({ children }) => children);
  const readGlobalBoolean = (keyword: string) =>
    log.readBooleanSetting({ children: globals }, keyword, undefined).value;
  return readGlobalBoolean('smtp_alert_checker') ?? readGlobalBoolean('smtp_alert');
}

/** Reads the SSL block, which has the client certificate for SSL_GET checks. The last such block wins. */
function readSslBlock(blocks: readonly BoundDirective[], log: ReadingLog) {
  const all = findLinesByKeyword({ children: blocks }, 'SSL');
  const block = all.pop();
  if (!block) return undefined;
  for (const earlier of all) {
    log.reportProblemOnLine(earlier, keepalivedFindings.overridden, {
      ignoredBecause: 'A later SSL block replaces this one.',
      summary: 'this SSL block is replaced by a later one',
      detail: 'Keepalived logs a message and uses nothing of the earlier block.',
      notes: [{ text: 'this one is used', at: block.directive.span }],
    });
  }
  for (const keyword of ['ca', 'certificate', 'key'])
    log.readLastSetting(block, keyword, '', (line) =>
      getKeywordArguments(line).length === 0
        ? { problem: 'it has no value' }
        : { value: getKeywordArgument(line) },
    );
  return { directive: block };
}
