import { existsSync } from 'node:fs';
import { isAbsolute, join, relative, resolve, sep } from 'node:path';
import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import { useFindings } from '../diagnostics/catalogue.ts';
import { comparePlans } from '../diff/compare-plans.ts';
import { checksumsName } from '../emit/scripts.ts';
import type { Plan } from '../plan/plan.ts';
import { quoteText } from '../shell/quote-text.ts';
import { version } from '../version.ts';
import { damageOf, savedText } from './disk-file-tree.ts';
import { ifReadable } from './if-readable.ts';
import { shellPipe, splitWord } from './inputs.ts';
import { meaningOf, type Options, parseArguments } from './parse-arguments.ts';
import { type CommandResult, type Session, wrongUse } from './session.ts';
import { type TranslationRequest, translateFiles } from './translate-files.ts';
import { alteredFiles } from './write-bundle.ts';

/** Options that say what to do with a translation, not how to translate: a bundle does not remember them. */
export const passing: ReadonlySet<string> = new Set<keyof Options>([
  'output',
  'overwrite',
  'check',
  'emit',
  'strict',
  'failOn',
  'texts',
  'diagnostics',
  'color',
]);

/** The arguments with which the same bundle can be written again; none where the files came through a pipe. */
export function givenArguments({ words, options, io }: Session): string[] | undefined {
  const isPassing = words.map(splitWord).some(({ file }) => file === '-' || shellPipe.test(file));
  return isPassing ? undefined : argumentsOf(words, options, io.cwd);
}

function argumentsOf(words: readonly string[], options: Options, cwd: string): string[] {
  const flags = Object.entries(options).flatMap(([name, value]) => {
    if (passing.has(name) || value === undefined) return [];
    const flag = name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    if (typeof value === 'boolean') return [value ? `--${flag}` : `--no-${flag}`];
    return [`--${flag}=${name === 'companion' ? fromHere(value, cwd) : value}`];
  });
  const files = words.map(splitWord).map(({ name, file }) => (name ? `${name}=` : '') + fromHere(file, cwd));
  return [...flags, ...(files.some((file) => file.startsWith('-')) ? ['--'] : []), ...files];
}

/** A repository lies elsewhere on another machine. */
function fromHere(file: string, cwd: string): string {
  return isAbsolute(file) ? relative(cwd, file).split(sep).join('/') : file;
}

function checksumsText(directory: string): string {
  return ifReadable(() => savedText(join(directory, checksumsName))) ?? '';
}

/** What the first line of a bundle's kp2pcm.sha256 says; nothing if it has none, as up to 0.1.0. */
function originOf(directory: string) {
  const [, writtenBy, given] = /^# kp2pcm (\d[\w.+-]*)(?: (.+?))?\r?\n/.exec(checksumsText(directory)) ?? [];
  return { writtenBy, given };
}

/** `--check` without files: the session with the files and options that the bundle was written with. */
export function remembered(session: Session, directory: string): Session | CommandResult {
  const { output = '' } = session.options;
  const nameThem = `name the files: kp2pcm --check -o ${quoteText(output)} lb1.conf lb2.conf`;
  const refuse = (summary: string, help = nameThem) => wrongUse(useFindings.notRemembered, { summary, help });
  const { given } = originOf(directory);
  if (given === undefined) {
    const damage = damageOf(checksumsText(directory));
    const why =
      damage === undefined ? 'does not say from which files it was written' : `cannot be used: ${damage}`;
    return refuse(`${checksumsName} in '${output}' ${why}`);
  }
  const found = readArguments(given);
  if ('problem' in found)
    return refuse(`the first line of ${checksumsName} in '${output}' cannot be used: ${found.problem}`);
  const missing = found.words.find((word) => !existsSync(resolve(session.io.cwd, splitWord(word).file)));
  if (missing !== undefined)
    return refuse(
      `${missing} is not in this directory, and '${output}' was written from it`,
      'start kp2pcm in the directory in which it wrote the bundle, or name the files',
    );
  return { ...session, words: found.words, options: { ...found.options, ...session.options } };
}

/** Checked like a command line, since anybody may have written it. */
function readArguments(text: string): Pick<Session, 'words' | 'options'> | { readonly problem: string } {
  const words = ifReadable((): unknown => JSON.parse(text));
  if (!Array.isArray(words) || !words.every((word) => typeof word === 'string'))
    return { problem: 'it has no list of arguments' };
  const parsed = parseArguments(words);
  if (parsed.kind === 'wrong') return { problem: parsed.problem };
  if (parsed.kind === 'show' || parsed.invocation.command !== 'translate')
    return { problem: 'its arguments are not those of a translation' };
  const { invocation } = parsed;
  const other = Object.keys(invocation.options).find((name) => passing.has(name));
  return other === undefined ? invocation : { problem: `'--${other}' does not belong there` };
}

/** Says which options the directory was written with before, if the cluster is another one without them. */
export async function missedOptions(plan: Plan, directory: string, session: TranslationRequest) {
  const found = readArguments(originOf(directory).given ?? '');
  if ('problem' in found) return [];
  const said: Diagnostic[] = [];
  for (const [name, value] of Object.entries(found.options)) {
    if (session.options[name as keyof Options] !== undefined) continue;
    const former = await translateFiles({ ...session, options: { ...session.options, [name]: value } });
    if ('exitCode' in former || comparePlans(former.plan, plan).length === 0) continue;
    const [flag = ''] = argumentsOf([], { [name]: value }, session.io.cwd);
    said.push(
      report(useFindings.optionLeftOut, {
        summary: `'${session.options.output}' was written with ${flag} before, and now without it`,
        detail: `No longer set: ${meaningOf(flag.replace(/=.*/s, ''))}.`,
        help: `to keep it, write the directory again with ${quoteText(flag)}`,
      }),
    );
  }
  return said;
}

/** Why a bundle differs from what would be written now, as far as its checksums and its first line tell. */
export function reasonsOfDifference(directory: string, output: string, hasOtherPlan: boolean): Diagnostic[] {
  const said: Diagnostic[] = [];
  const say = (summary: string, help = 'write the directory again with -o, and review the difference') =>
    said.push(report(useFindings.bundleDiffers, { summary, help }));
  const { writtenBy } = originOf(directory);
  const altered = alteredFiles(directory).join(', ');
  if (altered !== '')
    say(`not as kp2pcm wrote it in '${output}': ${altered}`, 'restore the file, or use --overwrite');
  if (hasOtherPlan || (writtenBy === version && altered === ''))
    say(`the configuration or an option has changed since '${output}' was written`);
  if (writtenBy !== version) {
    const other = writtenBy === undefined ? 'an earlier release of kp2pcm' : `kp2pcm ${writtenBy}`;
    const alone = hasOtherPlan ? '' : ': that alone may be the difference';
    say(`${other} wrote '${output}', and this is ${version}${alone}`);
  }
  return said;
}
