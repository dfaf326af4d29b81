import type { FuzzInput } from './check-input.ts';

/**
 * Shrinks a failing fuzz input with delta debugging. Removes whole files, then lines, then characters, as long as the
 * input still fails.
 *
 * @param fails returns true if a candidate input still triggers the bug
 */
export async function minimiseFailingInput(
  input: FuzzInput,
  fails: (candidate: FuzzInput) => boolean | Promise<boolean>,
): Promise<FuzzInput> {
  let smallest = input;
  for (const name of Object.keys(input)) {
    const { [name]: _gone, ...rest } = smallest;
    if (Object.keys(rest).some((other) => other !== 'extra.conf') && (await fails(rest))) smallest = rest;
  }
  for (const separator of ['\n', '']) {
    for (const name of Object.keys(smallest)) {
      const parts = (smallest[name] ?? '').split(separator);
      const kept = await removeUnneededChunks(parts, (some) =>
        fails({ ...smallest, [name]: some.join(separator) }),
      );
      smallest = { ...smallest, [name]: kept.join(separator) };
    }
  }
  return smallest;
}

/**
 * Removes chunks from a list of lines or characters, largest chunks first, as long as the rest still triggers the bug.
 */
async function removeUnneededChunks(
  all: readonly string[],
  fails: (some: readonly string[]) => boolean | Promise<boolean>,
): Promise<readonly string[]> {
  let kept = all;
  for (
    let length = Math.ceil(kept.length / 2);
    length >= 1;
    length = length === 1 ? 0 : Math.ceil(length / 2)
  ) {
    for (let start = 0; start < kept.length;) {
      const rest = [...kept.slice(0, start), ...kept.slice(start + length)];
      if (await fails(rest)) kept = rest;
      else start += length;
    }
  }
  return kept;
}
