// This is the entry point of the published command. It loads the bundled program together with V8's code cache.
import { version } from '../../version.ts';
import { loadBundledProgram } from './load-program.ts';
import { resumeIncrementalMarkingSoon } from './tune-v8.ts';

// For `kp2pcm --version`, print the version at once and skip loading the rest of kp2pcm. Other tools run this command
// and wait for it, so it should be fast.
if (process.argv.length === 3 && process.argv[2] === '--version') process.stdout.write(`${version}\n`);
else {
  loadBundledProgram(__dirname).program.start();
  resumeIncrementalMarkingSoon();
}
