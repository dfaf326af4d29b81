// This module is the entry point of program.cjs, the bundled code of kp2pcm. Besides the function that starts the
// command, it exports `runCli`. The build calls `runCli` on sample configurations to fill V8's code cache.
export { runCli } from '../dispatch-command.ts';
export { start } from '../process/start.ts';
