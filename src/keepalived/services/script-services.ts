import type { NodeConfiguration, ScriptService, VrrpScript } from '../node-configuration.ts';
import { type ReadScript, scriptFileOf } from '../tracking/keepalived-calls.ts';
import { commandsRun } from './commands-run.ts';
import { foundIn, idiomOf, knownServers, unitOfProcess, wordsOf } from './service-idioms.ts';

/**
 * Guesses which service each check with a script file stands for. A guess never changes a plan: `init` and the report
 * propose it, and the user confirms it in kp2pcm.yaml.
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

/** The unit that a command asks for, if the command does nothing else. */
export function findAskedUnit(check: Parameters<typeof idiomOf>[0]): string | undefined {
  const idiom = idiomOf(check);
  return idiom?.kind === 'service' ? idiom.unit : undefined;
}

function findUnitsInCommands({ argv }: VrrpScript, read: ReadScript): Set<string> {
  const commands = commandsRun(argv, read).map(({ words }) => words.join(' '));
  return new Set(commands.flatMap((text) => foundIn(text, (words) => findAskedUnit({ argv: words })) ?? []));
}

/** Names of resource agents are not names of units. */
const usualUnits: ReadonlyMap<string, string> = new Map([
  ['apache', 'apache2'],
  ['nfs', 'nfs-server'],
  ['nfsd', 'nfs-server'],
  ['nfsserver', 'nfs-server'],
  ['pgsql', 'postgresql'],
  ['ganesha', 'nfs-ganesha'],
]);

/** Known servers in the name of the file or, if there is none, in the name of the check. */
function findUnitsInNames({ name }: VrrpScript, file: string): Set<string> {
  const [servers = []] = [file.replace(/^.*\//, ''), name]
    .map((text) => knownServers.filter((server) => wordsOf(text).includes(wordsOf(server))))
    .filter((found) => found.length > 0);
  // `nfs-ganesha` also contains `nfs`.
  const whole = servers.filter((server) => !servers.some((other) => other.startsWith(`${server}-`)));
  return new Set(whole.map((server) => usualUnits.get(server) ?? unitOfProcess(server)));
}
