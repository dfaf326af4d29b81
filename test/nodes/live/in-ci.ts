/** These live tests run with every change: a pair in the default profile, and Redis. */
export const runsInCi: readonly string[] = ['standard-pair', 'replicated-data'];
