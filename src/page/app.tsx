import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { judgePlan, version } from '../index.ts';
import { ClusterView } from './cluster-view.tsx';
import { ConfigurationFilesSection } from './configurations.tsx';
import { example } from './example.ts';
import { isEmptyFile } from './file-set.ts';
import { ErrorSummary } from './messages.tsx';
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
  const hasText = !current.files.every(isEmptyFile);
  lastValidSubject.current = current.subject ?? (hasText ? lastValidSubject.current : undefined);
  const subject = lastValidSubject.current;
  const isOld = subject !== current.subject;
  const verdict = useMemo(
    () => current.verdict ?? (current.subject && judgePlan(current.subject.plan)),
    [current],
  );
  // An option can be the cause of an error, so it must stay within reach.
  const showsResult = subject !== undefined || (hasText && Object.keys(options).length > 0);
  return (
    <>
      <header>
        <h1>From Keepalived to Pacemaker</h1>
        <p>See what a migration does before you touch the cluster. Your files never leave this browser.</p>
      </header>
      <main>
        {(verdict ?? subject) && (
          <div class={isOld ? 'old' : ''}>
            {verdict ? (
              <VerdictView
                verdict={verdict}
                plan={subject?.plan}
                onTryOptions={(added) => setOptions({ ...options, ...added })}
              />
            ) : (
              <section class="migration-verdict stay" aria-label="Verdict">
                <p>
                  <strong>No verdict.</strong> <ErrorSummary translated={current} />
                </p>
              </section>
            )}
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
        {showsResult && (
          <GeneratedFilesView
            subject={subject}
            translated={current}
            original={initialData.original}
            options={options}
            onOptions={setOptions}
          />
        )}
        <ConfigComparisonSection files={files} options={options} isOffered={subject !== undefined} />
      </main>
      <footer>kp2pcm {version}</footer>
    </>
  );
}
