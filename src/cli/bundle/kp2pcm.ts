// This is the entry point of the published command. It loads the bundled program together with V8's code cache.
import { version } from '../../version.ts';
import { loadBundledProgram } from './load-program.ts';
import { resumeIncrementalMarkingSoon } from './tune-v8.ts';

// For `kp2pcm --version`, print the version at once and skip loading the rest of kp2pcm. Other tools run this command
// and wait for it, so it should be fast.
if (process.argv.length === 3 && process.argv[2] === '--version') process.stdout.write(`${version}\n`);
else if (Number.parseInt(process.versions.node, 10) < 26) {
  // npm only warns of an old Node, where kp2pcm would fail with a misleading error.
  process.stderr.write(
    `kp2pcm: Node 26 or later is required, but ${process.execPath} is Node ${process.versions.node}. ` +
      'Update Node, or install the Debian package or the archive of kp2pcm, which need no Node.\n',
  );
  // This is exitCodes.toolMissing. An import would make every start load more code.
  process.exitCode = 4;
} else {
  loadBundledProgram(__dirname).program.start();
  resumeIncrementalMarkingSoon();
}
