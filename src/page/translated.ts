import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import {
  type ElectionGroup,
  type Plan,
  type PlanWarning,
  quoteText,
  type Translation,
  translateGiven,
  type Verdict,
  type VerificationSubject,
} from '../index.ts';
import { buildTranslationInput, type PageFile, type PageOptions } from './file-set.ts';

type Contender = ElectionGroup['contenders'][number];

/**
 * Adds nodes that have no keepalived.conf on the web page to the simulation of Keepalived. Each such node gets a copy
 * of the first node's VRRP settings.
 * Its priority is estimated from the location scores in the migration plan. For example, if its score is 10 lower than
 * that of the first node, its priority is 10 lower too.
 */
function addPeersWithoutConfigFile(elections: readonly ElectionGroup[], plan: Plan): ElectionGroup[] {
  const peersWithoutFile = plan.nodes.filter(({ file }) => file === undefined).map(({ name }) => name);
  return elections.map((election) => {
    const [firstContender] = election.contenders;
    const firstNodeContenders = election.contenders.filter(({ node }) => node === firstContender?.node);
    return {
      ...election,
      contenders: [
        ...election.contenders,
        ...peersWithoutFile.flatMap((node) =>
          firstNodeContenders.map((contender) => guessVrrpSettingsOfPeer(contender, node, plan)),
        ),
      ],
    };
  });
}

function guessVrrpSettingsOfPeer(original: Contender, node: string, { instances }: Plan): Contender {
  return {
    ...original,
    node,
    members: original.members.map(
      ({ takesAtStart: _, givesWayToOwner: _own, sourceAddress: _from, ...member }) => {
        const nodes = instances.find((instance) => instance.instances.includes(member.instance))?.nodes ?? [];
        const scoreOf = (name: string) => nodes.find((holder) => holder.node === name)?.score ?? 0;
        return { ...member, priority: member.priority + scoreOf(node) - scoreOf(original.node) };
      },
    ),
  };
}

/** The result of translating the files that the user has added to the web page. */
export interface TranslatedFiles {
  readonly files: readonly PageFile[];
  readonly options: PageOptions;
  /** The verdict of `kp2pcm page`, as long as the reader has changed nothing. */
  readonly verdict?: Verdict;
  readonly translation: Translation;
  /** The cluster to simulate. Absent if the translation has an error. */
  readonly subject?: VerificationSubject;
  /** The names of the peers whose keepalived.conf was not given, and whose settings are therefore assumed. */
  readonly missing: readonly string[];
  /** The kp2pcm command line arguments that would produce the same translation as the page. */
  readonly words: readonly string[];
  /** The node names that the page has made up, if they keep `words` from giving the same translation. */
  readonly assumedNames: readonly string[];
}

export function translateFiles(
  files: readonly PageFile[],
  options: PageOptions,
  earlierPlan?: Plan,
): TranslatedFiles {
  const allOptions = earlierPlan ? { ...options, earlierPlan } : options;
  const {
    input,
    parsedYaml: read,
    commandArguments: words,
    assumedNames,
  } = buildTranslationInput(files, allOptions);
  const translation = translateGiven(input, { read, bystander: options.bystander });
  const { plan, elections, diagnostics } = translation;
  const missing = (plan?.nodes ?? []).flatMap(({ name, file }) => (file === undefined ? name : []));
  const subject = plan &&
    elections && { plan, elections: addPeersWithoutConfigFile(elections, plan), diagnostics };
  return { files, options, translation, words, assumedNames, missing, ...(subject && { subject }) };
}

export function formatCommandLine(words: readonly string[], output = 'migration'): string {
  return ['kp2pcm', '-o', output, ...words].map(quoteText).join(' ');
}

/**
 * Translates the files whenever they change. If the last translation was slow, the next one waits for a pause in
 * typing.
 */
export function useTranslation(
  files: readonly PageFile[],
  options: PageOptions,
  earlierPlan?: Plan,
): TranslatedFiles {
  const [translated, setTranslated] = useState(() => translateFiles(files, options, earlierPlan));
  const tookMs = useRef(0);
  const isFirst = useRef(true);
  useLayoutEffect(() => {
    if (isFirst.current) {
      isFirst.current = false;
      return undefined;
    }
    const timer = setTimeout(
      () => {
        const began = performance.now();
        setTranslated(translateFiles(files, options, earlierPlan));
        tookMs.current = performance.now() - began;
      },
      tookMs.current > 50 ? tookMs.current : 0,
    );
    return () => clearTimeout(timer);
  }, [files, options, earlierPlan]);
  return translated;
}

/** The data that `kp2pcm page FILES…` embeds in the page as JSON. */
export interface EmbeddedPageData {
  readonly files: readonly PageFile[];
  readonly options: PageOptions;
  readonly original?: OriginalResult;
}

/** What the command has found in the original files. Masked copies cannot always give the same. */
export interface OriginalResult {
  readonly verdict: Verdict;
  /** They include the warnings about the directories, such as a kp2pcm.yaml that was not read. */
  readonly warnings: readonly PlanWarning[];
  /** The files and options of the command. Absent if it has read a pipe. */
  readonly words?: readonly string[];
  /** The output directory, as the command would name it after -o. */
  readonly output: string;
  /** True if the copies give another plan, usually because a command of the cluster has a password. */
  readonly isChangedByMasks: boolean;
}

/** Gives a translation the verdict, warnings and arguments of the command, unless the reader has changed its input. */
export function applyOriginalResult(
  translated: TranslatedFiles,
  { files, options, original }: EmbeddedPageData,
): TranslatedFiles {
  if (!original || translated.files !== files || translated.options !== options) return translated;
  const { verdict, warnings, words = translated.words } = original;
  const { subject } = translated;
  const plan = subject && { ...subject.plan, ...(warnings.length > 0 && { warnings }) };
  return { ...translated, verdict, words, ...(subject && plan && { subject: { ...subject, plan } }) };
}
