const msPerUnit: Readonly<Record<string, number>> = {
  us: 0.001,
  ms: 1,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
  hr: 3_600_000,
};

/** Returns the length of one of Pacemaker's time units. Any other unit, and no unit, means seconds. */
export const getMsPerTimeUnit = (unit: string): number => msPerUnit[unit] ?? 1000;
