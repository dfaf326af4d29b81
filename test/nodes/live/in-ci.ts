/** These live tests run with every change: a pair in the default profile, a rehearsal and Redis. */
export const runsInCi: readonly string[] = ['standard-pair', 'rehearsal', 'replicated-data'];
