// MIGRATION.md rewords or shortens some texts of the plan. Each such text is built from a phrase in this file, which also
// has the code that finds the phrase again. A stored plan with another wording is printed as it is.

/** Begins a workaround that is only for a special need. Such a workaround stands in the runbook. */
export const noActionUnless = 'No action is needed unless';

export const isOptionalWorkaround = (workaround: string): boolean => workaround.startsWith(noActionUnless);

/** Begins the example at the end of a reason, which a warning may have too. */
export const exampleLabel = 'Example:';

/** Returns the example at the end of a text, with its label. */
export const findExample = (text: string): string | undefined =>
  new RegExp(`${RegExp.escape(exampleLabel)} .*`).exec(text)?.[0];

const didYouMean = 'did you mean';
const question = `${RegExp.escape(didYouMean)} (.*)\\?$`;

export const askIfMeant = (name: string): string => `${didYouMean} '${name}'?`;

/**
 * Turns a question in the first line of a message into a statement, because MIGRATION.md lists problems as statements.
 * For example, "did you mean chk_web?" becomes "probably chk_web is meant".
 */
export const turnQuestionIntoStatement = (summary: string): string =>
  summary.replace(new RegExp(`; ${question}`), '; probably $1 is meant');

/** Turns a help that is only a question into an instruction. */
export const turnQuestionIntoRemedy = (help: string): string =>
  help.replace(new RegExp(`^${question}`), 'check whether you meant $1');

/** Returns the subject of a sentence that refers to a section of RUNBOOK.md. */
export const nameSectionOfRunbook = (heading: string): string => `The section “${heading}” of RUNBOOK.md`;

/** Shortens each such reference, for a document in which the heading becomes a link. */
export const shortenSectionsOfRunbook = (text: string): string =>
  text.replace(
    new RegExp(RegExp.escape(nameSectionOfRunbook('_')).replace('_', '([^”]+)'), 'g'),
    '“$1” in RUNBOOK.md',
  );
