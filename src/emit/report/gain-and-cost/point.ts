/** One gain, cost or option. It contains no text of the configuration, except for the IDs of resources. */
export interface Point {
  /** A few words for the table of `kp2pcm survey`. */
  readonly label: string;
  /** Full sentences for MIGRATION.md. */
  readonly text: string;
  /** The words of the option that the point recommends, such as `--quorum` and `stop`. */
  readonly option?: readonly [name: string, value?: string];
  /** Identifies the points on which other parts of the output depend. */
  readonly kind?: 'quorum' | 'needs-majority' | 'needs-both-nodes';
}

/** Returns a list with the point if the condition holds, and otherwise an empty list. */
export function pointIf(condition: boolean, label: string, text: string, kind?: Point['kind']): Point[] {
  return condition ? [{ label, text, ...(kind && { kind }) }] : [];
}

/** Returns a list with a point that recommends an option if the condition holds, and otherwise an empty list. */
export function optionIf(condition: boolean, option: NonNullable<Point['option']>, text: string): Point[] {
  return condition ? [{ label: option.join(' '), text, option }] : [];
}

/** Two estimates that differ by less than this are not worth a remark, because they are not more precise. */
export const negligibleMs = 300;
