import type { JSX, RefObject } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Diagnostic, Plan, Span } from '../index.ts';
import {
  type EditedText,
  emptyHistory,
  findEndOfChange,
  recordEdit,
  stepThroughHistory,
} from './edit-history.ts';
import { getFileText, type PageFile } from './file-set.ts';
import { chooseOutcomeForMargin, groupOutcomesByLine, LineOutcome } from './line-outcome.tsx';

interface EditorProps {
  readonly file: PageFile;
  readonly plan: Plan | undefined;
  readonly diagnostics: readonly Diagnostic[];
  /** The source position to scroll to and select. */
  readonly place: Span | undefined;
  readonly onEdit: (edited: EditedText) => void;
}

/**
 * A text area whose margin has the number and the outcome of each line, and a marker if the line has a message. What
 * the line with the cursor has become is explained below it.
 */
export function ConfigFileEditor({ file, plan, diagnostics, place, onEdit }: EditorProps): JSX.Element {
  const field = useRef<HTMLTextAreaElement>(null);
  const margin = useRef<HTMLDivElement>(null);
  const text = getFileText(file);
  const lines = text.split('\n');
  const cursorLine = useCursorLine(field);
  const outcomes = useMemo(() => groupOutcomesByLine(plan, file.path), [plan, file.path]);
  const severities = findSeverityOfLines(diagnostics, file.path);
  useEffect(() => {
    if (!field.current || place?.file !== file.path) return;
    selectRange(field.current, place);
    scrollToLine(field.current, place.line);
  }, [place]);
  const selectLine = (line: number): void => {
    if (field.current) selectRange(field.current, { line, column: 1, endLine: line, endColumn: 1 });
  };
  return (
    <>
      <div class="editor">
        <div class="margin" ref={margin} aria-hidden="true">
          {lines.map((_, index) => {
            const line = index + 1;
            const outcome = chooseOutcomeForMargin(outcomes.get(line));
            const classes = [severities.get(line), line === cursorLine && 'current'].filter(Boolean);
            return (
              // biome-ignore lint/a11y: with the keyboard, the cursor of the text area chooses the line
              <div key={line} class={classes.join(' ')} onClick={() => selectLine(line)}>
                <span class={`outcome ${outcome}`}>{outcome}</span> {line}
              </div>
            );
          })}
        </div>
        <textarea
          ref={field}
          aria-label={`Text of ${file.path}`}
          placeholder="Paste a keepalived.conf here"
          value={text}
          wrap="off"
          spellcheck={false}
          autocapitalize="off"
          autocomplete="off"
          {...createEditHandlers({ text, history: file.history ?? emptyHistory }, onEdit)}
          onScroll={({ currentTarget: { scrollTop } }) => {
            if (margin.current) margin.current.scrollTop = scrollTop;
          }}
        />
      </div>
      {plan && outcomes.size > 0 && <LineOutcome plan={plan} line={cursorLine} outcomes={outcomes} />}
    </>
  );
}

/** Returns the line of the cursor, once the user has put it into the field. */
function useCursorLine(field: RefObject<HTMLTextAreaElement | null>): number | undefined {
  const [line, setLine] = useState<number>();
  useEffect(() => {
    const update = (): void => {
      const { current } = field;
      if (current && current === document.activeElement) setLine(findLineOfCursor(current));
    };
    const events = ['selectionchange', 'focusin', 'input'];
    for (const name of events) document.addEventListener(name, update);
    return () => {
      for (const name of events) document.removeEventListener(name, update);
    };
  }, []);
  return line;
}

function findLineOfCursor({ value, selectionStart }: HTMLTextAreaElement): number {
  return value.slice(0, selectionStart).split('\n').length;
}

type FieldEvent<T extends Event> = T & { readonly currentTarget: HTMLTextAreaElement };

/** Returns the handlers that record each edit, and that replace the browser's undo and redo. */
function createEditHandlers(current: EditedText, onEdit: EditorProps['onEdit']) {
  const restore = (event: FieldEvent<Event>, direction: 'undo' | 'redo'): void => {
    event.preventDefault();
    const restored = stepThroughHistory(current, direction);
    if (!restored) return;
    const field = event.currentTarget;
    const end = findEndOfChange(current.text, restored.text);
    field.value = restored.text;
    field.setSelectionRange(end, end);
    scrollToLine(field, findLineOfCursor(field));
    onEdit(restored);
  };
  return {
    onInput: ({ currentTarget: { value, selectionEnd }, inputType }: FieldEvent<InputEvent>): void =>
      onEdit(recordEdit(current, value, inputType, selectionEnd)),
    // The menus of the browser cause this event. The keys cause it only while the browser's own history has a step.
    onBeforeInput: (event: FieldEvent<InputEvent>): void => {
      if (event.inputType === 'historyUndo') restore(event, 'undo');
      if (event.inputType === 'historyRedo') restore(event, 'redo');
    },
    onKeyDown: (event: FieldEvent<KeyboardEvent>): void => {
      if (event.altKey || !(event.ctrlKey || event.metaKey)) return;
      const key = event.key.toLowerCase();
      if (key === 'z') restore(event, event.shiftKey ? 'redo' : 'undo');
      if (key === 'y' && event.ctrlKey) restore(event, 'redo');
    },
  };
}

const severityOrder = ['error', 'warning', 'note'];

/** Returns the highest severity of the messages about each line. */
function findSeverityOfLines(diagnostics: readonly Diagnostic[], path: string): Map<number, string> {
  // Errors are sorted last, because the Map keeps only the last entry for each line.
  return new Map(
    diagnostics
      .flatMap(({ at, severity }) => (at?.file === path ? [[at.line, severity] as const] : []))
      .sort(([, a], [, b]) => severityOrder.indexOf(b) - severityOrder.indexOf(a)),
  );
}

function selectRange(
  field: HTMLTextAreaElement,
  at: Pick<Span, 'line' | 'column' | 'endLine' | 'endColumn'>,
): void {
  const lines = field.value.split('\n');
  const toTextOffset = (line: number, column: number): number =>
    lines.slice(0, line - 1).reduce((sum, { length }) => sum + length + 1, 0) + column - 1;
  field.setSelectionRange(toTextOffset(at.line, at.column), toTextOffset(at.endLine, at.endColumn));
  field.focus();
}

/** Scrolls the field, unless the line is visible already. */
function scrollToLine(field: HTMLTextAreaElement, line: number): void {
  const lineHeight = Number.parseFloat(getComputedStyle(field).lineHeight);
  const top = (line - 1) * lineHeight - field.scrollTop;
  if (top < 0 || top > field.clientHeight - 2 * lineHeight) field.scrollTop = (line - 4) * lineHeight;
}
