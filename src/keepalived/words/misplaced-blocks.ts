import { findBlocksThatAcceptKeyword } from '../../../grammar/directives/index.ts';

export function describeBlockPath(block: string): string {
  return block === '' ? 'at the top level' : `in ${block}`;
}

/**
 * Returns the advice for a block that Keepalived does not expect where it stands.
 * @param surrounding The keywords of the blocks around it, outermost first.
 */
export function adviseOnUnknownBlock(word: string, surrounding: readonly string[]): string {
  const places = findBlocksThatAcceptKeyword(word).flatMap(({ keyword, block }) =>
    keyword === word ? [block] : [],
  );
  if (places.length === 0 || places.includes(surrounding.join('/')))
    return 'correct the keyword, or remove the block';
  return `move the block: it belongs ${places.slice(0, 3).map(describeBlockPath).join(' or ')}`;
}
