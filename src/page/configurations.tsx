import type { RefObject, TargetedEvent } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Span } from '../index.ts';
import { TabSelector } from './choice.tsx';
import type { EditedText } from './edit-history.ts';
import { ConfigFileEditor } from './editor.tsx';
import { example } from './example.ts';
import {
  addFiles,
  findMainConfigFiles,
  hasTypedText,
  isEmptyFile,
  makePathsRelative,
  makeUpPath,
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
    const place = fullPath.slice(0, fullPath.length - file.path.length) + path;
    onChange({ path, place, isPathMadeUp: false, isRearranged: true });
  };
  const isMain = findMainConfigFiles(files).includes(file);
  const remove = (): void => {
    if (hasTypedText(file) && !confirm(`Remove ${file.path}? Your edits will be lost.`)) return;
    const others = files.filter((other) => other !== file);
    // The command would still find an included file or kp2pcm.yaml on the disk.
    const isStillRead = !isMain && !isEmptyFile(file);
    onFiles(
      makePathsRelative(others.map((other) => (isStillRead ? { ...other, isRearranged: true } : other))),
    );
  };
  // Each file gets new fields, so that an undo does not bring back the name of another file.
  const key = `${files.indexOf(file)} of ${files.length}`;
  const node = translated.translation.plan?.nodes.find((planNode) => planNode.file === file.path);
  return (
    <div class="row">
      <label>
        File{' '}
        <input
          key={key}
          type="text"
          size={12}
          value={file.path}
          onChange={({ currentTarget: { value } }) => rename(value.trim())}
        />
      </label>
      {isMain && (
        <label>
          Node{' '}
          <input
            key={key}
            type="text"
            size={8}
            value={file.nodes ?? ''}
            placeholder={node?.name ?? ''}
            onInput={({ currentTarget: { value } }) => onChange({ nodes: value })}
          />
        </label>
      )}
      <button type="button" onClick={remove}>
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
  const section = useRef<HTMLElement>(null);
  const [isOpen, setOpen] = useCollapsedEditorOnSmallScreens(translated.subject !== undefined, section);
  useQuestionBeforeLeaving(files.some(hasTypedText));
  const file = files[chosen] ?? files[0] ?? emptyFile;
  const updateSelectedFile = (changed: Partial<PageFile>) => onFiles(changeFile(files, file, changed));
  const addAndSelectFiles = (added: readonly PageFile[]) => {
    const all = addFiles(files, added, askWhetherToReplace);
    onFiles(all);
    setChosen(all.findIndex(({ content }) => content === added[0]?.content));
  };
  const addEmpty = () => {
    onFiles([...files, { ...emptyFile, path: makeUpPath(files, '.conf'), isPathMadeUp: true }]);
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
    <section ref={section} aria-labelledby={heading} class="configurations" onDrop={handleDrop}>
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
            onChoose={(index) => {
              setChosen(index);
              setPlace(undefined);
            }}
          />
        )}
        <ConfigFileEditor
          key={Math.max(0, files.indexOf(file))}
          file={file}
          plan={translated.subject?.plan}
          diagnostics={diagnostics}
          place={place}
          onEdit={(edited) => updateSelectedFile(describeEdit(file, edited))}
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

function changeFile(
  files: readonly PageFile[],
  file: PageFile,
  changed: Partial<PageFile>,
): readonly PageFile[] {
  return files.length === 0
    ? [{ ...file, ...changed }]
    : makePathsRelative(files.map((other) => (other === file ? { ...file, ...changed } : other)));
}

function describeEdit(file: PageFile, { text, history }: EditedText): Partial<PageFile> {
  return {
    content: wrapTextAsFileContent(text),
    history,
    uneditedContent: file.uneditedContent ?? file.content,
  };
}

function askWhetherToReplace({ path }: PageFile): boolean {
  return confirm(`Does this keepalived.conf replace ${path}? If you cancel, it is added as a further node.`);
}

/** The page stores nothing, because the files have passwords. So the browser must ask before edits are lost. */
function useQuestionBeforeLeaving(isNeeded: boolean): void {
  useLayoutEffect(() => {
    const ask = (event: Event): void => event.preventDefault();
    if (isNeeded) addEventListener('beforeunload', ask);
    return () => removeEventListener('beforeunload', ask);
  }, [isNeeded]);
}

/**
 * On a phone, the first cluster appears above the editor. The editor then collapses, unless the user is typing in it.
 * From then on, only the user opens and closes the editor.
 */
function useCollapsedEditorOnSmallScreens(hasCluster: boolean, section: RefObject<HTMLElement | null>) {
  const openState = useState(true);
  const isDone = useRef(false);
  useLayoutEffect(() => {
    if (!hasCluster) return;
    const typedField = section.current?.querySelector('textarea:focus');
    typedField?.scrollIntoView({ block: 'nearest' });
    if (!isDone.current && !typedField && matchMedia('(max-width: 40rem)').matches) openState[1](false);
    isDone.current = true;
  }, [hasCluster]);
  return openState;
}
