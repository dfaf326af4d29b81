/** The warnings whose first line has an estimated time. Earlier releases estimated other times for the same cluster. */
const codesWithEstimates: readonly string[] = ['KP309', 'KP366', 'KP393'];

/** Replaces each time, such as "3.5 s", in the first line of such a warning, or in a quote from that line. */
export function maskEstimatedTimes(code: string, text: string): string {
  return codesWithEstimates.includes(code) ? text.replace(/\b\d{1,9}(?:\.\d)? s\b/g, 'N s') : text;
}
