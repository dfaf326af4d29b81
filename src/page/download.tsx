import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { maskedSecret, type Plan } from '../index.ts';
import { downloadArchive } from './archive.ts';
import { getFileText, hasEdits } from './file-set.ts';
import { ErrorSummary } from './messages.tsx';
import { formatCommandLine, type OriginalResult, type TranslatedFiles } from './translated.ts';

interface DownloadProps {
  readonly translated: TranslatedFiles;
  readonly original: OriginalResult | undefined;
}

/** True if the scripts would lack something that `kp2pcm page` has masked. Preflight does not compare secrets. */
function isSpoiltByMasks(plan: Plan, { translated, original }: DownloadProps): boolean {
  const texts = [
    ...plan.commands.flatMap(({ argv }) => argv),
    ...plan.files.map(({ content }) => content),
    ...(original?.isChangedByMasks ? translated.files.map(getFileText) : []),
  ];
  return texts.some((text) => text.includes(maskedSecret));
}

/** The download of the output directory with the command that writes it, or the reason why there is none. */
export function DownloadRow(props: DownloadProps): JSX.Element {
  const { translated, original } = props;
  const plan = translated.subject?.plan;
  const isMasked = plan !== undefined && isSpoiltByMasks(plan, props);
  const command = formatCommandLine(translated.words, original?.output);
  return (
    <div class="row download">
      <button
        type="button"
        class="main"
        disabled={!plan || isMasked}
        onClick={() => plan && downloadArchive(plan, translated)}
      >
        Download all files
      </button>
      <span role="status" class={plan && !isMasked ? 'hint' : 'refusal'}>
        {plan ? introduceCommand(props, isMasked) : <ErrorSummary translated={translated} />}
      </span>
      {plan && translated.assumedNames.length === 0 && (
        <>
          <code class="command">{command}</code>
          <CopyButton text={command} />
        </>
      )}
    </div>
  );
}

function introduceCommand({ translated }: DownloadProps, isMasked: boolean): string {
  const { files, assumedNames } = translated;
  const isEdited = hasEdits(files);
  if (isMasked) {
    const remedy = isEdited ? 'Make your edits in the original files' : 'Use the original files';
    return `Do not run the scripts below: they were made from files with masked secrets (${maskedSecret}). ${remedy}, and run kp2pcm on them${assumedNames.length > 0 ? '.' : ':'}`;
  }
  if (assumedNames.length > 0)
    return `These node names are only assumed: ${assumedNames.join(', ')}. Type the real ones into the field “Node” of each file, or migrate.sh will ask for them.`;
  return isEdited
    ? 'The archive lacks the files of the editor, which may have passwords. Once you have saved their texts under the names in this command, it writes the same files:'
    : 'This command writes the same files:';
}

function CopyButton({ text }: { readonly text: string }) {
  const [copied, setCopied] = useState('');
  const copy = () =>
    navigator.clipboard.writeText(text).then(
      () => setCopied(text),
      () => getSelection()?.selectAllChildren(document.querySelector('.command') ?? document.body),
    );
  return (
    <button type="button" onClick={copy}>
      {copied === text ? 'Copied' : 'Copy the command'}
    </button>
  );
}
