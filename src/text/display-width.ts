/** Ranges of code points that take two columns in a terminal: East Asian Wide and Fullwidth, and the emoji blocks. */
const wideCharacterRanges: readonly (readonly [number, number])[] = [
  [0x1100, 0x115f],
  [0x231a, 0x231b],
  [0x23e9, 0x23ec],
  [0x2e80, 0x303e],
  [0x3041, 0x4dbf],
  [0x4e00, 0xa4cf],
  [0xa960, 0xa97f],
  [0xac00, 0xd7a3],
  [0xf900, 0xfaff],
  [0xfe30, 0xfe6f],
  [0xff00, 0xff60],
  [0xffe0, 0xffe6],
  [0x16fe0, 0x18aff],
  [0x1b000, 0x1b2ff],
  [0x1f300, 0x1f64f],
  [0x1f680, 0x1f6ff],
  [0x1f900, 0x1f9ff],
  [0x1fa70, 0x1faff],
  [0x20000, 0x3fffd],
];

/** Returns the number of terminal columns that the text occupies. Combining marks have no width. */
export function measureDisplayWidth(text: string): number {
  return [...text].reduce((columns, character) => columns + measureCharacterWidth(character), 0);
}

export function measureCharacterWidth(character: string): number {
  const code = character.codePointAt(0) ?? 0;
  if (code < 0x300) return 1;
  if (/^[\p{Mn}\p{Me}]$/u.test(character)) return 0;
  return wideCharacterRanges.some(([first, last]) => code >= first && code <= last) ? 2 : 1;
}
