import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import {
  type ElectionGroup,
  type Plan,
  quoteText,
  type Translation,
  translateGiven,
  type VerificationSubject,
} from '../index.ts';
import { givenBy, type PageFile, type PageOptions } from './file-set.ts';

type Contender = ElectionGroup['contenders'][number];

/**
 * The elections with the nodes whose file is not there. Each is configured as the first one that is, with the priority that
 * the plan's score assumes.
 */
function withAssumedPeers(elections: readonly ElectionGroup[], plan: Plan): ElectionGroup[] {
  const unknown = plan.nodes.filter(({ file }) => file === undefined).map(({ name }) => name);
  return elections.map((election) => {
    const [known] = election.contenders;
    const own = election.contenders.filter(({ node }) => node === known?.node);
    return {
      ...election,
      contenders: [
        ...election.contenders,
        ...unknown.flatMap((node) => own.map((contender) => peerOf(contender, node, plan))),
      ],
    };
  });
}

function peerOf(known: Contender, node: string, { instances }: Plan): Contender {
  return {
    ...known,
    node,
    members: known.members.map(
      ({ takesAtStart: _, givesWayToOwner: _own, sourceAddress: _from, ...member }) => {
        const nodes = instances.find((instance) => instance.instances.includes(member.instance))?.nodes ?? [];
        const scoreOf = (name: string) => nodes.find((holder) => holder.node === name)?.score ?? 0;
        return { ...member, priority: member.priority + scoreOf(node) - scoreOf(known.node) };
      },
    ),
  };
}

/** What the page shows of a file set. */
export interface Translated {
  readonly files: readonly PageFile[];
  readonly translation: Translation;
  /** The cluster as it can be played through; absent if an error stands in the way. */
  readonly subject?: VerificationSubject;
  /** Nodes that only the others' files mention: what they do is assumed. */
  readonly missing: readonly string[];
  /** The arguments of kp2pcm that do the same. */
  readonly words: readonly string[];
}

export function translateFiles(
  files: readonly PageFile[],
  options: PageOptions,
  earlierPlan?: Plan,
): Translated {
  const { input: given, read, words } = givenBy(files, options);
  const input = earlierPlan ? { ...given, options: { ...given.options, earlierPlan } } : given;
  const translation = translateGiven(input, { read, bystander: options.bystander });
  const { plan, elections, diagnostics } = translation;
  const missing = (plan?.nodes ?? []).flatMap(({ name, file }) => (file === undefined ? name : []));
  const subject = plan && elections && { plan, elections: withAssumedPeers(elections, plan), diagnostics };
  return { files, translation, words, missing, ...(subject && { subject }) };
}

export function commandFor(words: readonly string[]): string {
  return ['kp2pcm', '-o', 'migration', ...words].map(quoteText).join(' ');
}

/** The translation of the files as they are. One that takes long waits until typing pauses. */
export function useTranslation(
  files: readonly PageFile[],
  options: PageOptions,
  earlierPlan?: Plan,
): Translated {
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

/** What `kp2pcm page FILES…` puts into the page, as JSON. */
export interface GivenPage {
  readonly files: readonly PageFile[];
  readonly options: PageOptions;
}
