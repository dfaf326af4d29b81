import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { selectCode } from '../src/emit/scripts/conditional-code.ts';

const callOfMain = '\nmain "$@"\n';

/** Returns the parts of a library that the page of migrate.sh uses. */
export function selectPartsOfPage(page: string, library: string): string {
  const [, features = ''] = /^USES=\(([^)]*)/m.exec(page) ?? [];
  return selectCode(library.slice(library.search(/^# === /m)), features.split(/\s+/));
}

/** Lets migrate.sh run although a test has edited its fixed code. */
export function allowEdits(script: string): string {
  return script.replace(/\[\[ .* == "\$PARTS_SHA256 {2}-" \]\]/, 'true');
}

/** Returns a generated script that runs `code` instead of `main`. The code can call all functions and hooks. */
export function replaceMain(script: string, code: string): string {
  if (!script.endsWith(callOfMain)) throw new Error('the script does not end with the call of main');
  return `${allowEdits(script).slice(0, -callOfMain.length)}\n${code}\n`;
}

/** Gives `run` the path of a temporary file with the script. `bash -c` cannot take it: an argument has at most 128 KiB. */
export function withScriptFile<T>(script: string, run: (path: string) => T): T {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-script-'));
  try {
    writeFileSync(join(folder, 'script'), script);
    return run(join(folder, 'script'));
  } finally {
    rmSync(folder, { recursive: true });
  }
}
