import { structuredPatch } from 'diff';

type Bundle = ReadonlyMap<string, string>;

/** Returns the first page of a script, which is the text above the parts that are the same for every plan. */
export function pageOf(script: string): string {
  return script.replace(/\n# Below this line[\s\S]*/, '');
}

/**
 * Returns the first page of migrate.sh without the plan ID, and without the commands, file contents and timers that
 * expected.txt already shows.
 */
function shortPageOf(bundle: Bundle): string {
  return pageOf(bundle.get('migrate.sh') ?? '')
    .replace(/^(?:PLAN_ID|TOKEN|TAKEOVER)=.*\n/gm, '')
    .replace(/(?<= <<'KP2PCM_END_OF_FILE'\n)[\s\S]*?^(?=KP2PCM_END_OF_FILE$)/gm, '')
    .replace(/^(?:plan|cluster)\(\) \{\n[\s\S]*?^\}\n/gm, '');
}

/**
 * Returns the lines of a first page that differ from the sample's page. Comments are included only if `withHead` is
 * true.
 */
export function differentLines(sample: Bundle, bundle: Bundle, withHead: boolean): string {
  const { hunks } = structuredPatch('', '', shortPageOf(sample), shortPageOf(bundle), '', '', { context: 0 });
  const changed = hunks
    .flatMap(({ lines }) => lines)
    .filter((line) => line.startsWith('+') && (withHead || !/^\+#(?! {3}[a-z])/.test(line)));
  return `${changed.join('\n')}\n`;
}
