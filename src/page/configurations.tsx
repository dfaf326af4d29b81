import type { TargetedEvent } from 'preact';
import { useEffect, useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Diagnostic, Span } from '../index.ts';
import { TabSelector } from './choice.tsx';
import { example } from './example.ts';
import {
  addFiles,
  findMainConfigFiles,
  getFileText,
  isEmptyFile,
  makePathsRelative,
  type PageFile,
  readChosenFiles,
  readDroppedFiles,
  wrapTextAsFileContent,
} from './file-set.ts';
import { DiagnosticList } from './messages.tsx';
import type { TranslatedFiles } from './translated.ts';

interface AddedFilesProps {
  readonly files: readonly PageFile[];
  /** True if the browser did not let the page read a dropped directory. */
  readonly isRefused: boolean;
  readonly onAdd: (added: readonly PageFile[]) => void;
  readonly onNew: () => void;
}

/** The buttons for adding files to the page. */
function AddFileButtons({ files, isRefused, onAdd, onNew }: AddedFilesProps) {
  const addChosenFiles = async ({ currentTarget }: TargetedEvent<HTMLInputElement>) => {
    const added = await readChosenFiles(currentTarget.files);
    currentTarget.value = '';
    onAdd(added);
  };
  const isFirst = files.every(isEmptyFile);
  return (
    <div class="row">
      <label class={isFirst ? 'button main' : 'button'}>
        {isFirst ? 'Choose files' : 'Add files'}
        <input type="file" multiple onChange={addChosenFiles} />
      </label>
      <label class="button">
        {isFirst ? 'Choose a directory' : 'Add a directory'}
        <input
          type="file"
          ref={(input) => input?.setAttribute('webkitdirectory', '')}
          onChange={addChosenFiles}
        />
      </label>
      <button type="button" onClick={() => (isFirst ? onAdd(example) : onNew())}>
        {isFirst ? 'Show an example' : 'Add an empty file'}
      </button>
      {(isFirst || isRefused) && (
        <span class="hint">
          {isRefused
            ? 'The browser does not let this page read a dropped directory. Choose it with the button instead.'
            : 'You can also drop files here, or paste one below. Add the keepalived.conf of each node and the files that it includes.'}
        </span>
      )}
    </div>
  );
}

interface EditorProps {
  readonly file: PageFile;
  readonly diagnostics: readonly Diagnostic[];
  /** The source position to scroll to and select. */
  readonly place: Span | undefined;
  readonly onText: (text: string) => void;
}

/** A text area with line numbers, and a marker on each line that has a message. */
function ConfigFileEditor({ file, diagnostics, place, onText }: EditorProps) {
  const field = useRef<HTMLTextAreaElement>(null);
  const numbers = useRef<HTMLDivElement>(null);
  const text = getFileText(file);
  const lines = text.split('\n');
  useEffect(() => {
    if (field.current && place?.file === file.path) selectRangeInTextArea(field.current, lines, place);
  }, [place]);
  // Find the highest severity among the messages about each line, so that the editor can mark the line. Sort errors
  // last, because the Map keeps only the last entry for each line.
  const severityByLine = new Map(
    diagnostics
      .flatMap(({ at, severity }) => (at?.file === file.path ? [[at.line, severity] as const] : []))
      .sort(([, a], [, b]) => severityOrder.indexOf(b) - severityOrder.indexOf(a)),
  );
  return (
    <div class="editor">
      <div class="numbers" ref={numbers} aria-hidden="true">
        <pre>{lines.map((_, index) => `${index + 1}\n`).join('')}</pre>
        {[...severityByLine].map(([line, severity]) => (
          <span key={line} class={severity} style={{ top: `calc(var(--line) * ${line - 1})` }} />
        ))}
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
        onInput={({ currentTarget: { value } }) => onText(value)}
        onScroll={({ currentTarget: { scrollTop } }) => {
          if (numbers.current) numbers.current.scrollTop = scrollTop;
        }}
      />
    </div>
  );
}

const severityOrder = ['error', 'warning', 'note'];

function selectRangeInTextArea(field: HTMLTextAreaElement, lines: readonly string[], at: Span): void {
  const toTextOffset = (line: number, column: number) =>
    lines.slice(0, line - 1).reduce((sum, { length }) => sum + length + 1, 0) + column - 1;
  field.focus();
  field.setSelectionRange(toTextOffset(at.line, at.column), toTextOffset(at.endLine, at.endColumn));
  const lineHeight = Number.parseFloat(getComputedStyle(field).lineHeight);
  field.scrollTop = (at.line - 4) * lineHeight;
}

interface FileFieldsProps {
  readonly file: PageFile;
  readonly files: readonly PageFile[];
  readonly translated: TranslatedFiles;
  readonly onChange: (changed: Partial<PageFile>) => void;
  readonly onFiles: (files: readonly PageFile[]) => void;
}

/** The input fields for the name of a file and the name of its node. */
function FileAndNodeNameFields({ file, files, translated, onChange, onFiles }: FileFieldsProps) {
  const rename = (path: string) => {
    if (path === '' || files.some((other) => other.path === path)) return;
    const { place: fullPath = file.path } = file;
    onChange({ path, place: fullPath.slice(0, fullPath.length - file.path.length) + path });
  };
  const node = translated.translation.plan?.nodes.find((planNode) => planNode.file === file.path);
  return (
    <div class="row">
      <label>
        File{' '}
        <input
          type="text"
          size={12}
          value={file.path}
          onChange={({ currentTarget: { value } }) => rename(value.trim())}
        />
      </label>
      {findMainConfigFiles(files).includes(file) && (
        <label>
          Node{' '}
          <input
            type="text"
            size={8}
            value={file.nodes ?? ''}
            placeholder={node?.name ?? ''}
            onInput={({ currentTarget: { value } }) => onChange({ nodes: value })}
          />
        </label>
      )}
      <button
        type="button"
        onClick={() => onFiles(makePathsRelative(files.filter((other) => other !== file)))}
      >
        Remove {file.path}
      </button>
    </div>
  );
}

const emptyFile: PageFile = { path: 'keepalived.conf', content: wrapTextAsFileContent('') };

interface ConfigurationsProps {
  readonly title: string;
  readonly translated: TranslatedFiles;
  readonly files: readonly PageFile[];
  readonly onFiles: (files: readonly PageFile[]) => void;
}

/** Shows the files of a cluster, an editor for the selected file, and the messages about all files. */
export function ConfigurationFilesSection({ title, translated, files, onFiles }: ConfigurationsProps) {
  const heading = useId();
  const [chosen, setChosen] = useState(0);
  const [place, setPlace] = useState<Span>();
  const [isRefused, setRefused] = useState(false);
  const [isOpen, setOpen] = useCollapsedEditorOnSmallScreens(translated.subject !== undefined);
  const file = files[chosen] ?? files[0] ?? emptyFile;
  const updateSelectedFile = (changed: Partial<PageFile>) =>
    onFiles(
      files.length === 0
        ? [{ ...file, ...changed }]
        : makePathsRelative(files.map((other) => (other === file ? { ...file, ...changed } : other))),
    );
  const addAndSelectFiles = (added: readonly PageFile[]) => {
    const all = addFiles(files, added);
    onFiles(all);
    setChosen(all.findIndex(({ content }) => content === added[0]?.content));
  };
  const addEmpty = () => {
    onFiles([...files, createEmptyFile(files)]);
    setChosen(files.length);
  };
  const handleDrop = async (event: DragEvent) => {
    event.preventDefault();
    event.stopPropagation();
    // Catch read errors, because a browser may refuse to read a dropped directory if the page was opened from a
    // `file://` URL.
    const droppedFiles = await readDroppedFiles(event.dataTransfer).catch(() => undefined);
    setRefused(droppedFiles === undefined);
    if (droppedFiles) addAndSelectFiles(droppedFiles);
  };
  const diagnostics = files.every(isEmptyFile) ? [] : translated.translation.diagnostics;
  return (
    <section aria-labelledby={heading} class="configurations" onDrop={handleDrop}>
      <details open={isOpen} onToggle={({ currentTarget: { open } }) => setOpen(open)}>
        <summary>
          <h2 id={heading}>{title}</h2>
          {!isOpen && <small>{files.map(({ path }) => path).join(', ')}</small>}
        </summary>
        <AddFileButtons files={files} isRefused={isRefused} onAdd={addAndSelectFiles} onNew={addEmpty} />
        {files.length > 1 && (
          <TabSelector
            title="File"
            names={files.map(({ path }) => path)}
            chosen={files.indexOf(file)}
            onChoose={setChosen}
          />
        )}
        <ConfigFileEditor
          file={file}
          diagnostics={diagnostics}
          place={place}
          onText={(text) => updateSelectedFile({ content: wrapTextAsFileContent(text) })}
        />
        {files.length > 0 && (
          <FileAndNodeNameFields {...{ file, files, translated, onFiles }} onChange={updateSelectedFile} />
        )}
      </details>
      <DiagnosticList
        diagnostics={diagnostics}
        onOpen={(at) => {
          setOpen(true);
          setChosen(files.findIndex(({ path }) => path === at.file));
          setPlace({ ...at });
        }}
      />
    </section>
  );
}

/**
 * On a phone, collapses the file editor once, after the first successful translation. From then on, only the user opens
 * and closes the editor.
 */
function useCollapsedEditorOnSmallScreens(hasCluster: boolean) {
  const openState = useState(true);
  const isDone = useRef(false);
  useLayoutEffect(() => {
    if (!hasCluster || isDone.current) return;
    isDone.current = true;
    if (matchMedia('(max-width: 40rem)').matches) openState[1](false);
  }, [hasCluster]);
  return openState;
}

function createEmptyFile(files: readonly PageFile[]): PageFile {
  let number = files.length + 1;
  while (files.some(({ path }) => path === `node${number}.conf`)) number++;
  return { ...emptyFile, path: `node${number}.conf` };
}
