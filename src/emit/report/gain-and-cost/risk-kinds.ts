interface KindOfRisk {
  /** What is at stake. If a loss is certain, the verdict leaves out a possible loss of the same thing. */
  readonly stake:
    | 'failover'
    | 'data'
    | 'vips'
    | 'one-owner'
    | 'existing-failover'
    | 'placement'
    | 'control'
    | 'migration'
    | 'service'
    | 'settings'
    | 'files';
  /** A `certain` harm gives "do not migrate yet" if the migration causes it. */
  readonly harm: 'certain' | 'possible';
  readonly phrase: string;
}

/** The kinds of risk, with the gravest first. */
export const riskKinds = {
  'owned-by-product': {
    stake: 'control',
    harm: 'certain',
    phrase: 'a product or a container owns Keepalived',
  },
  'unsupported-system': { stake: 'migration', harm: 'certain', phrase: 'the system is not supported' },
  'refused-by-preflight': { stake: 'migration', harm: 'certain', phrase: 'preflight will refuse the nodes' },
  'failover-lost': { stake: 'failover', harm: 'certain', phrase: 'a failover is lost' },
  'return-lost': { stake: 'placement', harm: 'certain', phrase: 'a node no longer returns by itself' },
  'data-at-risk': { stake: 'data', harm: 'certain', phrase: 'data is at risk' },
  'vips-down': { stake: 'vips', harm: 'certain', phrase: 'the VIPs can go down' },
  'split-brain': { stake: 'one-owner', harm: 'certain', phrase: 'a lost link can cause a split brain' },
  'setting-lost': { stake: 'settings', harm: 'certain', phrase: 'a setting is lost' },
  'failover-broken-today': {
    stake: 'existing-failover',
    harm: 'certain',
    phrase: 'a failover does not work today',
  },
  'file-missing': { stake: 'files', harm: 'certain', phrase: 'a node lacks a required file' },
  'failover-maybe-lost': { stake: 'failover', harm: 'possible', phrase: 'a failover may be lost' },
  'data-maybe-at-risk': { stake: 'data', harm: 'possible', phrase: 'data may be at risk' },
  'service-maybe-down': { stake: 'service', harm: 'possible', phrase: 'a service may stay down' },
  'managed-by-tool': { stake: 'control', harm: 'possible', phrase: 'Keepalived may be started again' },
  'vips-move-differently': { stake: 'placement', harm: 'possible', phrase: 'the VIPs move differently' },
} as const satisfies Record<string, KindOfRisk>;

export type RiskKind = keyof typeof riskKinds;
