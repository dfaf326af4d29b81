// These are the exports of the bundled program. `start` runs the command, and the build calls `runCli` to fill V8's
// code cache.
export { runCli } from './run.ts';
export { start } from './start.ts';
