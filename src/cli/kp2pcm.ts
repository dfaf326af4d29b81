// This is the entry point of the published command. It loads the bundled program together with V8's code cache.
import { version } from '../version.ts';
import { loadProgram } from './load-program.ts';

// --version is answered without loading the program, because other tools call it and wait for the result.
if (process.argv.length === 3 && process.argv[2] === '--version') process.stdout.write(`${version}\n`);
else loadProgram(__dirname).program.start();
