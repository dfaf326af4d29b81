const callOfMain = '\nmain "$@"\n';

/** Returns a generated script that runs `code` instead of `main`. The code can call all functions and hooks. */
export function replaceMain(script: string, code: string): string {
  if (!script.endsWith(callOfMain)) throw new Error('the script does not end with the call of main');
  return `${script.slice(0, -callOfMain.length)}\n${code}\n`;
}
