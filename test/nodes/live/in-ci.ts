/** These live tests run with every change: the default plan, and a managed pair behind a firewall. */
export const runsInCi: readonly string[] = ['short-gate', 'standard-pair'];
