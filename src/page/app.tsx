import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { judgePlan, version } from '../index.ts';
import { ClusterView } from './cluster-view.tsx';
import { ConfigurationFilesSection } from './configurations.tsx';
import { example } from './example.ts';
import { MigrationView } from './migration-view.tsx';
import { ConfigComparisonSection, GeneratedFilesView } from './result-view.tsx';
import { applyOriginalResult, type EmbeddedPageData, translateFiles, useTranslation } from './translated.ts';
import { VerdictView } from './verdict-view.tsx';

export function App({ initialData }: { readonly initialData: EmbeddedPageData }) {
  const [files, setFiles] = useState(initialData.files);
  const [options, setOptions] = useState(initialData.options);
  // Translate the example configuration in the background as a warm-up, because the first translation in a browser is
  // the slowest.
  useEffect(() => void setTimeout(() => translateFiles(example, {})), []);
  const translated = useTranslation(files, options);
  const current = useMemo(() => applyOriginalResult(translated, initialData), [translated]);
  // While the files have an error, the page keeps showing the last cluster that translated successfully.
  const lastValidSubject = useRef(current.subject);
  lastValidSubject.current =
    current.subject ?? (current.files.length > 0 ? lastValidSubject.current : undefined);
  const subject = lastValidSubject.current;
  const isOld = subject !== current.subject;
  const verdict = useMemo(() => current.verdict ?? (subject && judgePlan(subject.plan)), [current]);
  return (
    <>
      <header>
        <h1>From Keepalived to Pacemaker</h1>
        <p>See what a migration does before you touch the cluster. Your files never leave this browser.</p>
      </header>
      <main>
        {verdict && (
          <div class={isOld ? 'old' : ''}>
            <VerdictView
              verdict={verdict}
              plan={subject?.plan}
              onTryOptions={(added) => setOptions({ ...options, ...added })}
            />
            {subject && <ClusterView subject={subject} isOld={isOld} missing={current.missing} />}
            {subject && <MigrationView subject={subject} />}
          </div>
        )}
        <ConfigurationFilesSection
          title="Configurations"
          translated={current}
          files={files}
          onFiles={setFiles}
        />
        {subject && (
          <GeneratedFilesView
            subject={subject}
            isOld={isOld}
            words={current.words}
            original={initialData.original}
            options={options}
            onOptions={setOptions}
          />
        )}
        {subject && <ConfigComparisonSection files={files} options={options} />}
      </main>
      <footer>kp2pcm {version}</footer>
    </>
  );
}
