// The build bundles this module and its imports into program.cjs. The kp2pcm command calls `start`. The build calls
// `runCli` for some sample translations, so that V8 compiles the code that goes into the code cache.
export { runCli } from './run.ts';
export { start } from './start.ts';
