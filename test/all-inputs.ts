/** True if KP2PCM_ALL is set. Slow tests then use all their inputs, and the tests that CI leaves out run too. */
export const runsEverything = !['', '0', 'no', 'false'].includes(process.env['KP2PCM_ALL'] ?? '');

/** Returns the rows of a table of tests that only repeat another row with a variation, and so need KP2PCM_ALL. */
export const listVariants = <const Row>(...rows: readonly Row[]): readonly Row[] =>
  runsEverything ? rows : [];
