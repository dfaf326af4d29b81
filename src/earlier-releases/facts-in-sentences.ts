// Plans up to 1.0.0 have some facts only in their sentences. These wordings are frozen: today's messages may differ.

interface StoredStep {
  readonly title: string;
}

interface StoredWarning {
  readonly code: string;
  readonly summary: string;
  readonly detail?: string;
}

interface StoredPlan {
  readonly cluster: { readonly origins: { readonly token: { readonly why: string } } };
  readonly manualSteps: readonly StoredStep[];
  readonly warnings?: readonly StoredWarning[];
  readonly faults?: readonly { readonly summary: string }[];
}

const titlesByKind = [
  ['fencing', /^Decide on fencing$/],
  ['failback', /^Decide whether the VIPs may fail back$/],
  ['nfs-server', /^Decide whether the cluster should manage the NFS server$/],
  ['edit-notify-scripts', /^Remove .* from the notify scripts /],
  ['create-resource', /^Create (\S+) in the cluster$/],
] as const;

function addKindOfStep(step: StoredStep): StoredStep {
  const [kind, title] = titlesByKind.find(([, pattern]) => pattern.test(step.title)) ?? [];
  const resource = title?.exec(step.title)?.[1];
  return { ...(kind && { kind }), ...(resource !== undefined && { resource }), ...step };
}

function addControls(warning: StoredWarning) {
  const { code, summary, detail = '' } = warning;
  if (code !== 'KP730' && code !== 'KP731') return warning;
  const unit = /^systemd stops Keepalived together with (\S+)$/.exec(summary)?.[1];
  const places = detail.match(/\/.*?:\d+(?= on )/g) ?? [];
  return { controls: places.map((place) => (unit ? `${place}=${unit}` : place)), ...warning };
}

/** `diff` identifies a problem by the first line of its warning, which a stored plan has as a statement. */
const restoreQuestion = (summary: string): string =>
  summary.replace(/; probably (.*) is meant$/, '; did you mean $1?');

/** Adds the fields that a stored plan has only as sentences. A field that the plan already has is kept. */
export function addFactsFromSentences<Plan extends StoredPlan>(plan: Plan): Plan {
  const { cluster, manualSteps, warnings, faults } = plan;
  return {
    ...plan,
    cluster: { ...cluster, ...(cluster.origins.token.why.startsWith('as set in ') && { isTokenSet: true }) },
    manualSteps: manualSteps.map(addKindOfStep),
    ...(Array.isArray(warnings) && { warnings: warnings.map(addControls) }),
    ...(Array.isArray(faults) && {
      faults: faults.map((fault) => ({ ...fault, summary: restoreQuestion(fault.summary) })),
    }),
  };
}
