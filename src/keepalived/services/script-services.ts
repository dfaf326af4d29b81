import type { NodeConfiguration, ScriptService, VrrpScript } from '../node-configuration.ts';
import { type ReadScript, scriptFileOf } from '../tracking/keepalived-calls.ts';
import { listExecutedCommands } from './commands-run.ts';
import { findInShellText, idiomOf, knownServers, unitOfProcess, wordsOf } from './service-idioms.ts';

/**
 * Guesses which service each check with a script file tests. A guess never changes a plan. `kp2pcm init` and the report
 * suggest it, and the user confirms it in kp2pcm.yaml.
 */
export function guessScriptServices({ scripts }: NodeConfiguration, read: ReadScript): ScriptService[] {
  return scripts.flatMap((script) => {
    const file = scriptFileOf(script.argv);
    if (file === undefined || idiomOf(script)) return [];
    const asked = findUnitsInCommands(script, read);
    const [unit, ...others] = asked.size > 0 ? asked : findUnitsInNames(script, file);
    // One resource cannot replace a check of several services.
    return unit === undefined || others.length > 0 ? [] : [{ script: script.name, file, unit }];
  });
}

/** Returns the systemd unit that a command checks, if the command does nothing else. */
export function findCheckedUnit(check: Parameters<typeof idiomOf>[0]): string | undefined {
  const idiom = idiomOf(check);
  return idiom?.kind === 'service' ? idiom.unit : undefined;
}

function findUnitsInCommands({ argv }: VrrpScript, read: ReadScript): Set<string> {
  const commands = listExecutedCommands(argv, read).map(({ words }) => words.join(' '));
  return new Set(
    commands.flatMap((text) => findInShellText(text, (words) => findCheckedUnit({ argv: words })) ?? []),
  );
}

/** Maps server names that are common in script names to the usual names of their systemd units. */
const usualUnits: ReadonlyMap<string, string> = new Map([
  ['apache', 'apache2'],
  ['nfs', 'nfs-server'],
  ['nfsd', 'nfs-server'],
  ['nfsserver', 'nfs-server'],
  ['pgsql', 'postgresql'],
  ['ganesha', 'nfs-ganesha'],
]);

/**
 * Returns the units of the known servers that the script's file name mentions, or else that the check's name mentions.
 */
function findUnitsInNames({ name }: VrrpScript, file: string): Set<string> {
  const [servers = []] = [file.replace(/^.*\//, ''), name]
    .map((text) => knownServers.filter((server) => wordsOf(text).includes(wordsOf(server))))
    .filter((found) => found.length > 0);
  // A name such as `nfs-ganesha` also matches `nfs`, so only the longer match is kept.
  const whole = servers.filter((server) => !servers.some((other) => other.startsWith(`${server}-`)));
  return new Set(whole.map((server) => usualUnits.get(server) ?? unitOfProcess(server)));
}
