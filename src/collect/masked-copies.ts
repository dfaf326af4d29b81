import { isomorphicDecode, isomorphicEncode } from '@exodus/bytes/encoding-lite.js';
import { memoryFileTree } from '../../grammar/reader/memory-file-tree.ts';
import { type Diagnostic, type Reported, report } from '../../grammar/source/diagnostic.ts';
import { decodeText, unreadableCharacter } from '../../grammar/source/file-tree.ts';
import { createMasker, type Masker, type Secret } from '../keepalived/masking/mask-files.ts';
import {
  type DescribeResult,
  findNeededWords,
  maskAllButNeededGuesses,
  replaceTexts,
} from '../keepalived/masking/needed-words.ts';
import { listUncertainFiles, type UncertainFile } from '../keepalived/masking/remaining-secrets.ts';
import { getComparedBytes, passwordLabelPattern } from '../keepalived/masking/vrrp-passwords.ts';
import type { ReadInput } from '../keepalived/node-input.ts';
import { readNodeConfigurations } from '../keepalived/read-nodes.ts';
import { type CollectedNode, usualConfiguration, withFacts } from './collect-node.ts';
import { collectFindings } from './findings.ts';

/** The nodes of one command, by the names of their directories. */
type Nodes = ReadonlyMap<string, CollectedNode>;
type Reading = ReturnType<typeof readNodeConfigurations>['readings'][number];

/** The paths of `uncertainFiles` begin with the name of the node's directory. */
export type MaskedNode = CollectedNode & { readonly uncertainFiles?: readonly UncertainFile[] };

/** Returns the paths of the exact copies that seem to contain a password or token, also in a comment. */
export function listFilesWithSecrets(node: CollectedNode, describeResult: DescribeResult): string[] {
  const nodes = new Map([['node', node]]);
  const [input, texts] = [toReadInput(nodes), decodeFiles(nodes)];
  const { masked } = maskAllButNeededGuesses(input, createMasker(input, texts), describeResult);
  return [...node.files.keys()].filter((path) => masked.get(`node/${path}`) !== texts.get(`node/${path}`));
}

/** Records in the facts which of these words the files of the node have, so that masking leaves them alone. */
export function addHarmlessWords(node: CollectedNode, words: readonly string[]): CollectedNode {
  const texts = [...decodeFiles(new Map([['node', node]])).values()];
  const harmlessWords = [...new Set(words)]
    .filter((word) => texts.some((text) => text.includes(word)))
    .sort();
  return harmlessWords.length === 0 ? node : withFacts(node, { ...node.facts, harmlessWords });
}

/**
 * Masks the secrets of the nodes. A secret in a command of keepalived.conf is always masked, because migrate.sh takes it
 * from the node's own file. The others must not change the plan. A guess that does so stays, and is listed as uncertain.
 * A node with any other secret that the plan needs gets an error instead.
 */
export function maskCollectedNodes(
  nodes: Nodes,
  describeResult: DescribeResult,
): Map<string, Reported<MaskedNode | undefined>> {
  const [input, texts] = [toReadInput(nodes), decodeFiles(nodes)];
  const masker = createMasker(input, texts);
  const hosts = [...nodes.keys()];
  const isOn = (host: string) => (file: { readonly path: string }) => file.path.startsWith(`${host}/`);
  const needed = new Set<Secret>();
  const listMasked = (): Secret[] => masker.secrets.filter((secret) => !needed.has(secret));
  // A number may be a port, and a path may be the program. The plan decides about these.
  const isTakenFromNode = ({ isOnlyInCommands, word }: Secret) =>
    isOnlyInCommands && !/^(?:\d{1,5}$|\/)/.test(word);
  const mask: Masker['mask'] = (chosen) =>
    masker.mask([...masker.secrets.filter(isTakenFromNode), ...chosen]);
  // Each node is also translated alone, because the hosts of one command need not form one cluster.
  for (const group of [...hosts.map((host) => [host]), ...(hosts.length > 1 ? [hosts] : [])]) {
    const some = { ...input, nodes: input.nodes.filter((node) => group.some((host) => isOn(host)(node))) };
    const candidates = group
      .flatMap((host) => listMasked().filter(isOn(host)))
      .filter((secret) => !isTakenFromNode(secret));
    for (const secret of findNeededWords(some, { mask }, candidates, describeResult)) needed.add(secret);
  }
  const masked = masker.mask(listMasked());
  const uncertainFiles = listUncertainFiles(masked, masker, [...needed]);
  const [before, after] = [input, replaceTexts(input, masked)].map(
    (some) => readNodeConfigurations(some).readings,
  );
  const findWrongLabel = createLabelCheck();
  // The search above has compared with copies whose VRRP passwords were already labels.
  const labelled = masker.mask([]);
  const findChangeByLabels = (host: string): string[] => {
    const paths = [...texts.keys()].filter(
      (path) => isOn(host)({ path }) && labelled.get(path) !== texts.get(path),
    );
    const alone = { ...input, nodes: input.nodes.filter(isOn(host)) };
    if (paths.length === 0) return [];
    const expected = describeResult(alone);
    // The translation takes a word for a secret if it repeats the password. With a label, only the mask shows that.
    const repetitions = masker.secrets.filter(
      (secret) => secret.kind === 'vrrp-password' && isTakenFromNode(secret),
    );
    const isSame = [labelled, masker.mask(repetitions)].some(
      (some) => describeResult(replaceTexts(alone, some)) === expected,
    );
    return isSame ? [] : paths;
  };
  return new Map(
    [...nodes].map(([host, node], index): [string, Reported<MaskedNode | undefined>] => {
      const [exact, copy] = [before?.[index], after?.[index]] as [Reading, Reading];
      const secrets = [...needed].filter(isOn(host)).filter(({ kind }) => kind !== 'guess');
      const diagnostics = [
        ...secrets.slice(0, 10).map((secret) => refuseSecret(secret, masker)),
        ...[...findWrongLabel(exact, copy), ...findChangeByLabels(host)].slice(0, 1).map(refusePassword),
      ];
      if (diagnostics.length > 0) return [host, { value: undefined, diagnostics }];
      const files = new Map(
        [...node.files].map(([path, bytes]) => [
          path,
          encodeLike(bytes, masked.get(`${host}/${path}`) ?? ''),
        ]),
      );
      const value = withFacts({ ...node, files }, { ...node.facts, maskedWith: hosts.toSorted() });
      return [host, { value: { ...value, uncertainFiles: uncertainFiles.filter(isOn(host)) }, diagnostics }];
    }),
  );
}

function listAllFiles(nodes: Nodes): (readonly [string, Uint8Array])[] {
  return [...nodes].flatMap(([host, { files }]) =>
    [...files].map(([path, bytes]) => [`${host}/${path}`, bytes] as const),
  );
}

/** The secrets are found in this input and replaced in the texts of `decodeFiles`, so both must have the same characters. */
function toReadInput(nodes: Nodes): ReadInput {
  const contents = listAllFiles(nodes).map(([path, bytes]) => {
    const content = decodeText(bytes);
    return [path, content.kind === 'text' ? { ...content, text: toEditableText(bytes) } : content] as const;
  });
  return {
    nodes: [...nodes].map(([host, { facts }]) => ({
      name: facts.name,
      path: host + usualConfiguration,
      named: true,
      absoluteIncludes: 'own-tree',
    })),
    files: memoryFileTree(new Map(contents)),
    options: {},
  };
}

function decodeWithoutLoss(bytes: Uint8Array): string | undefined {
  const content = decodeText(bytes);
  return content.kind === 'text' && !content.text.includes(unreadableCharacter) ? content.text : undefined;
}

/** A copy must keep every byte that is no secret. So a file that cannot be decoded gets one character for each byte. */
const toEditableText = (bytes: Uint8Array): string => decodeWithoutLoss(bytes) ?? isomorphicDecode(bytes);

function decodeFiles(nodes: Nodes): Map<string, string> {
  return new Map(listAllFiles(nodes).map(([path, bytes]) => [path, toEditableText(bytes)]));
}

/** A file without a secret keeps its array of bytes. The others keep their encoding. */
function encodeLike(original: Uint8Array, text: string): Uint8Array {
  if (text === toEditableText(original)) return original;
  return decodeWithoutLoss(original) === undefined ? isomorphicEncode(text) : new TextEncoder().encode(text);
}

/** Returns a function that finds the passwords that do not have exactly one label of their own, across all nodes. */
function createLabelCheck(): (exact: Reading, copy: Reading) => string[] {
  const [labels, passwords] = [new Map<string, string>(), new Map<string, string>()];
  return (exact, copy) => {
    const masked = [...(copy.configuration?.passwords.values() ?? [])];
    return [...(exact.configuration?.passwords ?? [])].flatMap(([place, text], index) => {
      const label = passwordLabelPattern.exec(masked[index] ?? '')?.[0];
      // The reader also takes the id of an HMAC key for a password, and old releases a quote. A variable stays
      // as it is written if only other nodes define it.
      if (label === undefined)
        return masked[index] === text && !/^(?:"|\d{0,3}|\$\{?\w+\}?)$/.test(text) ? place : [];
      const password = getComparedBytes(text);
      if ((labels.get(password) ?? label) !== label || (passwords.get(label) ?? password) !== password)
        return place;
      labels.set(password, label);
      passwords.set(label, password);
      return [];
    });
  };
}

const withoutMasking = 'collect exact copies with --no-mask-secrets';

function refuseSecret(secret: Secret, { locate, configurationPaths }: Masker): Diagnostic {
  const places = locate(secret).map(({ line, after }) => ({ place: `${secret.path}:${line}`, after }));
  const reason =
    secret.kind === 'vrrp-password' ? 'equals a VRRP password (auth_pass)' : 'is taken for a secret';
  const remedy = configurationPaths.has(secret.path)
    ? 'remove it from this line on the node'
    : 'let the script read it from a file, as in PASSWORD=$(cat FILE)';
  return report(collectFindings.cannotMask, {
    summary: `${places[0]?.place} has a secret that the plan needs`,
    detail: `The word after '${places[0]?.after}' ${reason}, and the plan changes if it is masked. Nothing was written for this node.`,
    notes: places.slice(1, 10).map(({ place }) => ({ text: `the word is also in ${place}` })),
    help: `if the word is harmless, add --not-secret WORD; otherwise ${remedy}, or ${withoutMasking}`,
  });
}

function refusePassword(place: string): Diagnostic {
  return report(collectFindings.cannotMask, {
    summary: `${place} has a password that kp2pcm cannot replace with a label`,
    detail: 'Nothing was written for this node.',
    help: `on the node, write the password without variables; or ${withoutMasking}`,
  });
}
