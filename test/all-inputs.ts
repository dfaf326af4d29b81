/** True if KP2PCM_ALL is set. Slow tests then use all their inputs, and the tests that CI leaves out run too. */
export const runsEverything = !['', '0', 'no', 'false'].includes(process.env['KP2PCM_ALL'] ?? '');
