import { lexer, type Token, type Tokens } from 'marked';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import {
  type ArtefactName,
  compareBundles,
  emitArtefacts,
  emitTarget,
  lvsKeepers,
  quorumPolicies,
  releaseNamed,
  renderComparison,
  series,
  simulate,
  type VerificationSubject,
} from '../index.ts';
import { TabSelector } from './choice.tsx';
import { ClusterPicture } from './cluster-view.tsx';
import { ConfigurationFilesSection } from './configurations.tsx';
import { DownloadRow } from './download.tsx';
import { hasTypedText, type PageFile, type PageOptions } from './file-set.ts';
import { type OriginalResult, type TranslatedFiles, useTranslation } from './translated.ts';

/**
 * Displays Markdown text, such as the migration report. The elements are built directly from the Markdown tokens,
 * without an HTML string. Text from a keepalived.conf can therefore never inject HTML.
 */
function MarkdownText({ text }: { readonly text: string }) {
  const tokens = useMemo(() => lexer(text), [text]);
  return <>{tokens.map(renderMarkdownToken)}</>;
}

function renderChildTokens(token: Token) {
  return 'tokens' in token && token.tokens
    ? token.tokens.map(renderMarkdownToken)
    : decodeHtmlEntitiesInToken(token);
}

/**
 * Returns the text of a Markdown token, and converts HTML entities such as `&amp;` back to characters. The Markdown
 * lexer leaves these entities unchanged.
 */
function decodeHtmlEntitiesInToken(token: Token): string {
  const text = 'text' in token ? token.text : token.raw;
  return text.replace(/&(amp|lt|gt|quot|#(\d+));/g, (_: string, name: string, code?: string) =>
    code === undefined ? references[name as keyof typeof references] : String.fromCodePoint(Number(code)),
  );
}

const references = { amp: '&', lt: '<', gt: '>', quot: '"' };

function renderMarkdownToken(token: Token, key: number) {
  switch (token.type) {
    case 'heading': {
      const Heading = `h${Math.min(6, token['depth'] + 2)}` as 'h3';
      return <Heading key={key}>{renderChildTokens(token)}</Heading>;
    }
    case 'paragraph':
      return <p key={key}>{renderChildTokens(token)}</p>;
    case 'list': {
      const { ordered, items } = token as Tokens.List;
      const List = ordered ? 'ol' : 'ul';
      return (
        <List key={key}>
          {items.map((item) => (
            <li key={item.raw}>{item.tokens.map(renderMarkdownToken)}</li>
          ))}
        </List>
      );
    }
    case 'table':
      return <MarkdownTable key={key} {...(token as Tokens.Table)} />;
    case 'code':
      return <pre key={key}>{token['text']}</pre>;
    case 'codespan':
      return <code key={key}>{token['text']}</code>;
    case 'strong':
      return <strong key={key}>{renderChildTokens(token)}</strong>;
    case 'em':
      return <em key={key}>{renderChildTokens(token)}</em>;
    case 'br':
      return <br key={key} />;
    case 'html':
      // A table of Markdown has no other way to break a line.
      return token.raw === '<br>' ? <br key={key} /> : token.raw;
    case 'checkbox':
      return <span key={key}>☐ </span>;
    case 'space':
      return null;
    default:
      return <span key={key}>{renderChildTokens(token)}</span>;
  }
}

function MarkdownTable({ header, rows }: Tokens.Table) {
  return (
    <table>
      <thead>
        <tr>
          {header.map(({ tokens, text }) => (
            <th key={text}>{tokens.map(renderMarkdownToken)}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row, line) => (
          <tr key={line}>
            {row.map(({ tokens }, column) => (
              <td key={column}>{tokens.map(renderMarkdownToken)}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

interface ChangesProps {
  /**
   * The configuration files that the user has added to the page. When a comparison starts, both its "Old" and its "New"
   * editor get a copy of these files.
   */
  readonly files: readonly PageFile[];
  readonly options: PageOptions;
  /** False if there is no cluster to compare. A comparison that has begun stays. */
  readonly isOffered: boolean;
}

type ComparedFiles = Readonly<Record<'old' | 'fresh', readonly PageFile[]>>;

/**
 * The section that compares an old and a new configuration. It shows the output of `kp2pcm diff`, a picture of each
 * cluster, and two editors.
 */
export function ConfigComparisonSection({ files, options, isOffered }: ChangesProps) {
  const [compared, setCompared] = useState<ComparedFiles>();
  const section = useRef<HTMLElement>(null);
  const isOpen = compared !== undefined;
  useLayoutEffect(() => {
    if (isOpen) section.current?.scrollIntoView();
  }, [isOpen]);
  if (!isOpen && !isOffered) return null;
  const isOnlyHere = (file: PageFile): boolean =>
    hasTypedText(file) && !files.some(({ content }) => content === file.content);
  const toggle = (): void => {
    if (!compared) setCompared({ old: files, fresh: files });
    else if (
      ![...compared.old, ...compared.fresh].some(isOnlyHere) ||
      confirm('End the comparison? Your edits in “Old” and “New” will be lost.')
    )
      setCompared(undefined);
  };
  return (
    <section ref={section} aria-labelledby="changes">
      <h2 id="changes">What changes</h2>
      <div class="row">
        <button type="button" onClick={toggle}>
          {isOpen ? 'End the comparison' : 'Compare with another configuration'}
        </button>
        {!isOpen && <span class="hint">What would a change of the configuration mean for the cluster?</span>}
      </div>
      {compared && <OldAndNewConfigEditors compared={compared} options={options} onCompared={setCompared} />}
    </section>
  );
}

interface EditorsProps {
  readonly compared: ComparedFiles;
  readonly options: PageOptions;
  readonly onCompared: (compared: ComparedFiles) => void;
}

function OldAndNewConfigEditors({ compared: { old, fresh }, options, onCompared }: EditorsProps) {
  const setOld = (files: readonly PageFile[]): void => onCompared({ old: files, fresh });
  const setFresh = (files: readonly PageFile[]): void => onCompared({ old, fresh: files });
  const before = useTranslation(old, options);
  const after = useTranslation(fresh, options, before.subject?.plan);
  return (
    <>
      {before.subject && after.subject ? (
        <ConfigDifferencesView before={before.subject} after={after.subject} />
      ) : (
        <p>The configurations cannot be compared because of an error. See the messages below.</p>
      )}
      <div class="sides">
        <ConfigurationFilesSection title="Old" translated={before} files={old} onFiles={setOld} />
        <ConfigurationFilesSection title="New" translated={after} files={fresh} onFiles={setFresh} />
      </div>
    </>
  );
}

interface Sides {
  readonly before: VerificationSubject;
  readonly after: VerificationSubject;
}

function ConfigDifferencesView({ before, after }: Sides) {
  const { answer, commands, changes } = useMemo(() => {
    // Compare only the old and the new migration plan, and leave out the generated files such as migrate.sh. The page
    // lists the changed commands, so it needs no diff of those files.
    const comparison = compareBundles({ ...before, artefacts: [] }, { ...after, artefacts: [] });
    return { ...comparison, answer: renderComparison({ ...comparison, commands: [] }).trim() };
  }, [before, after]);
  return (
    <>
      <div role="status" class="differences">
        {answer.split('\n').map((line, index) => (
          <p key={index} class={line.startsWith(' ') ? 'item' : ''}>
            {line}
          </p>
        ))}
      </div>
      {commands.length > 0 && (
        <details>
          <summary>Changed commands</summary>
          <pre class="commands">{commands.join('\n')}</pre>
        </details>
      )}
      {changes?.length === 0 ? (
        <p class="hint">Change the old or the new configuration, and see what that means for the cluster.</p>
      ) : (
        <div class="sides">
          <ClusterDiagramHighlightingVipChanges
            title="The old cluster"
            shownCluster={before}
            clusterToCompareWith={after}
            vipLabel="removed"
          />
          <ClusterDiagramHighlightingVipChanges
            title="The new cluster"
            shownCluster={after}
            clusterToCompareWith={before}
            vipLabel="new"
          />
        </div>
      )}
    </>
  );
}

function collectVips({ plan }: VerificationSubject): Set<string> {
  return new Set(plan.instances.flatMap(({ addresses }) => addresses.map(({ address }) => address)));
}

interface SideProps {
  readonly title: string;
  readonly shownCluster: VerificationSubject;
  readonly clusterToCompareWith: VerificationSubject;
  /**
   * The label on a VIP that the other configuration lacks: `new` in the diagram of the new configuration, and `removed`
   * in the diagram of the old one.
   */
  readonly vipLabel: 'new' | 'removed';
}

function ClusterDiagramHighlightingVipChanges({
  title,
  shownCluster,
  clusterToCompareWith,
  vipLabel,
}: SideProps) {
  const addresses = collectVips(shownCluster);
  for (const address of collectVips(clusterToCompareWith)) addresses.delete(address);
  const [step] = useMemo(() => simulate(shownCluster, []), [shownCluster]);
  return (
    <div>
      <h3>{title}</h3>
      {step && <ClusterPicture plan={shownCluster.plan} step={step} marked={{ as: vipLabel, addresses }} />}
    </div>
  );
}

interface ResultViewProps {
  /** The last cluster that was translated without an error. */
  readonly subject: VerificationSubject | undefined;
  readonly translated: TranslatedFiles;
  readonly original: OriginalResult | undefined;
  readonly options: PageOptions;
  readonly onOptions: (options: PageOptions) => void;
}

const views = ['Report', 'Runbook', 'First page of migrate.sh', 'pcs commands'] as const;
const markdownFiles: Readonly<Record<string, ArtefactName>> = {
  Report: 'MIGRATION.md',
  Runbook: 'RUNBOOK.md',
};

/** Shows the generated files, the options that affect them, and the command that writes them. */
export function GeneratedFilesView({ subject, translated, original, options, onOptions }: ResultViewProps) {
  const [view, setView] = useState<(typeof views)[number]>('Report');
  const plan = subject?.plan;
  const text = useMemo(() => {
    if (!plan) return '';
    if (view === 'pcs commands') return emitTarget(plan, 'configure.sh', options.pcs).value ?? '';
    const [file] = emitArtefacts(plan, [markdownFiles[view] ?? 'migrate.sh'], options.pcs);
    // Cut off migrate.sh at the comment "Below this line nothing depends …", because the rest of the script is only
    // kp2pcm's built-in code.
    return view in markdownFiles
      ? (file?.text ?? '')
      : (file?.text.replace(/\n# Below this line nothing depends[\s\S]*/, '') ?? '');
  }, [plan, view, options.pcs]);
  return (
    <section aria-labelledby="result" class={translated.subject ? '' : 'old'}>
      <h2 id="result">The result</h2>
      <DownloadRow translated={translated} original={original} />
      <OptionsForm options={options} onOptions={onOptions} />
      <TabSelector
        title="Show"
        names={views}
        chosen={views.indexOf(view)}
        onChoose={(index) => setView(views[index] ?? 'Report')}
      />
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it is scrolled by the keyboard too */}
      <div class="text" tabIndex={0}>
        {view in markdownFiles ? <MarkdownText text={text} /> : <pre>{text}</pre>}
      </div>
    </section>
  );
}

function OptionsForm({ options, onOptions }: Pick<ResultViewProps, 'options' | 'onOptions'>) {
  const setOption = (name: keyof PageOptions, value: PageOptions[keyof PageOptions]) => {
    const { [name]: _, ...others } = options;
    onOptions(value === undefined || value === false ? others : { ...others, [name]: value });
  };
  const renderSelect = (
    name: keyof PageOptions,
    label: string,
    defaultLabel: string,
    values: readonly string[],
  ) => (
    <label>
      {label}{' '}
      <select
        value={options[name]?.toString() ?? ''}
        onChange={({ currentTarget: { value } }) =>
          setOption(name, (value || undefined) as PageOptions[typeof name])
        }
      >
        <option value="">{defaultLabel}</option>
        {values.map((value) => (
          <option key={value}>{value}</option>
        ))}
      </select>
    </label>
  );
  return (
    <details>
      <summary>Options</summary>
      <div class="row">
        {renderSelect(
          'keepalived',
          'Keepalived',
          '2.2',
          series.flatMap((name) => releaseNamed(name) ?? []),
        )}
        {renderSelect('quorum', 'Quorum policy', 'automatic', quorumPolicies)}
        <label>
          Quorum device{' '}
          <input
            type="text"
            placeholder="host with corosync-qnetd"
            value={options.quorumDevice ?? ''}
            onInput={({ currentTarget: { value } }) => setOption('quorumDevice', value.trim() || undefined)}
          />
        </label>
        {renderSelect('fencing', 'Fencing', 'as in kp2pcm.yaml', ['none', 'watchdog'])}
        {renderSelect('lvs', 'Health checker for virtual servers', 'keepalived', lvsKeepers.slice(1))}
        {options.earlierPlan
          ? renderSelect('agents', 'Resource agents', 'as in the output directory', ['standard', 'fast'])
          : renderSelect('agents', 'Resource agents', 'standard', ['fast'])}
        {renderSelect('vmac', 'Virtual MAC address', 'drop', ['macvlan'])}
        <label>
          <input
            type="checkbox"
            checked={options.manageServices ?? false}
            onChange={({ currentTarget: { checked } }) => setOption('manageServices', checked)}
          />
          Let Pacemaker run the checked services
        </label>
      </div>
    </details>
  );
}
