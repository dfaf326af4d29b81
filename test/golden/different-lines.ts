import { structuredPatch } from 'diff';

type OutputFiles = ReadonlyMap<string, string>;

/** Returns the plan-specific header of a generated script: the text above the comment "# Below this line". */
export function extractScriptHeader(script: string): string {
  return script.replace(/\n# Below this line[\s\S]*/, '');
}

/**
 * Returns the plan-specific header of migrate.sh in shortened form. The plan ID is removed. So are the commands, file
 * contents and timers, because expected.txt already shows them. USES stands for the steps.
 */
function extractShortMigrateHeader(outputFiles: OutputFiles): string {
  return extractScriptHeader(outputFiles.get('migrate.sh') ?? '')
    .replace(/^# The steps follow[\s\S]*?^(?=USES=)/m, '')
    .replace(/^(?:PLAN_ID|TOKEN|TAKEOVER)=.*\n/gm, '')
    .replace(/(?<= <<'KP2PCM_END_OF_FILE'\n)[\s\S]*?^(?=KP2PCM_END_OF_FILE$)/gm, '')
    .replace(/^(?:plan|cluster)\(\) \{\n[\s\S]*?^\}\n/gm, '');
}

/**
 * Compares the headers of two migrate.sh scripts, and returns the lines that are new or changed relative to the sample.
 * Most comment lines are left out unless `includeComments` is true.
 */
export function diffMigrateScriptHeaders(
  sample: OutputFiles,
  outputFiles: OutputFiles,
  includeComments: boolean,
): string {
  const { hunks } = structuredPatch(
    '',
    '',
    extractShortMigrateHeader(sample),
    extractShortMigrateHeader(outputFiles),
    '',
    '',
    { context: 0 },
  );
  const changed = hunks
    .flatMap(({ lines }) => lines)
    .filter((line) => line.startsWith('+') && (includeComments || !/^\+#(?! {3}[a-z])/.test(line)));
  return `${changed.join('\n')}\n`;
}
