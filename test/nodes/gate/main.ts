// Plays one form of the gate, which docs/design/proofs.md describes.
import { Argument, Command } from 'commander';
import { describeMissingRequirement } from '../harness/require-cluster.ts';
import { printLine } from '../prove/watch.ts';
import { type Form, forms } from './forms.ts';
import { drawSteps, playForm } from './play-form.ts';

const command = new Command('npm run tool -- gate')
  .addArgument(new Argument('<form>').choices(Object.keys(forms)))
  .argument('[step...]', 'play only these steps after the migration, such as reboot:active or update')
  .option('--seed <number>', 'selects the order of the events', '1')
  .parse();
const [name = '', ...chosen] = command.args;
const { seed } = command.opts<{ seed: string }>();
const missing = describeMissingRequirement();
if (missing) command.error(`The gate cannot run here: ${missing}`);

const steps = chosen.length > 0 ? chosen : drawSteps(name, Number(seed));
printLine(`To repeat this round: npm run tool -- gate ${name} ${steps.join(' ')}`);
const faults = await playForm(forms[name] as Form, steps, process.env['KP2PCM_RELEASE']);
printLine([...faults, `The form ${name} has ${faults.length === 0 ? 'passed' : 'FAILED'}.`].join('\n'));
process.exitCode = faults.length === 0 ? 0 : 1;
