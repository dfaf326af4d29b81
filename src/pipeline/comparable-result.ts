import { mergeAssumedSettings } from '../keepalived/assumed-settings.ts';
import type { DescribeResult } from '../keepalived/masking/needed-words.ts';
import { readNodeConfigurations } from '../keepalived/read-nodes.ts';
import { initCompanion, translateAndDeferAdvice } from './run-stages.ts';

/** The defaults, and each option with which a plan uses more of the files. */
const comparedOptions = [{}, { manageServices: true, lvs: 'ldirectord' }] as const;

/** These keys differ although the cluster is the same. A mask has another length than its secret. */
const ignoredKeys: ReadonlySet<string> = new Set(['maskedWords', 'scriptCopies', 'column', 'endColumn']);

/** Describes all that masking must not change. It also covers files that give no plan yet, because of an error. */
export const describeTranslation: DescribeResult = (input) => {
  const { readings, configurations } = readNodeConfigurations(input);
  const translations = comparedOptions.map((options) => {
    // The advice needs no more of the files than these plans do.
    const [{ plan, diagnostics }] = translateAndDeferAdvice({ ...input, options });
    return [plan, diagnostics.map(({ code, at }) => [code, at?.file, at?.line])];
  });
  // Some findings in the scripts, such as the demotion of a database, count only with kp2pcm.yaml.
  const findings = configurations.map((configuration) =>
    Object.values({ ...configuration, secrets: [] }).map((value) => Array.isArray(value) && value.length),
  );
  const draft = initCompanion({ ...input, options: {} }).text;
  return JSON.stringify([translations, draft, findings, mergeAssumedSettings(readings)], (key, value) =>
    ignoredKeys.has(key) ? undefined : value,
  );
};
