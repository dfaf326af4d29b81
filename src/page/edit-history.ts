// A browser has one undo history for the whole document, which would mix the files. So each file has its own.

export interface EditHistory {
  readonly undo: readonly string[];
  readonly redo: readonly string[];
  /** The kind and the position of the last edit. Adjacent keystrokes of one kind are undone together. */
  readonly last?: { readonly inputType: string; readonly end: number };
}

/** The text of a file after an edit, with the history that leads to it. */
export interface EditedText {
  readonly text: string;
  readonly history: EditHistory;
}

export const emptyHistory: EditHistory = { undo: [], redo: [] };

const maxUndoSteps = 200;
const keystrokeTypes = [
  'insertText',
  'insertCompositionText',
  'deleteContentBackward',
  'deleteContentForward',
];

/** Records an edit. `end` is the position of the cursor after it. */
export function recordEdit(before: EditedText, text: string, inputType: string, end: number): EditedText {
  const { undo, last } = before.history;
  const growth = text.length - before.text.length;
  const isAdjacent = Math.abs(growth) <= 1 && (last?.end === end || last?.end === end - growth);
  const continues = isAdjacent && last?.inputType === inputType && keystrokeTypes.includes(inputType);
  const steps = continues ? undo : [...undo, before.text].slice(-maxUndoSteps);
  return { text, history: { undo: steps, redo: [], last: { inputType, end } } };
}

/** Undoes or redoes one step. Returns undefined if there is none. */
export function stepThroughHistory(
  { text, history }: EditedText,
  direction: 'undo' | 'redo',
): EditedText | undefined {
  const restored = history[direction].at(-1);
  if (restored === undefined) return undefined;
  const { undo, redo } = history;
  return {
    text: restored,
    history:
      direction === 'undo'
        ? { undo: undo.slice(0, -1), redo: [...redo, text] }
        : { undo: [...undo, text], redo: redo.slice(0, -1) },
  };
}

/** Returns the position in `after` at which its last difference from `before` ends. */
export function findEndOfChange(before: string, after: string): number {
  const shorter = Math.min(before.length, after.length);
  let [prefix, suffix] = [0, 0];
  while (prefix < shorter && before[prefix] === after[prefix]) prefix++;
  while (prefix + suffix < shorter && before.at(-1 - suffix) === after.at(-1 - suffix)) suffix++;
  return after.length - suffix;
}
