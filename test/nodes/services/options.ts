// The options of a run, which main.ts describes, and its exit code.
import { parseArgs } from 'node:util';
import { printLine } from '../prove/watch.ts';

const flag = { type: 'boolean', default: false } as const;
export const { values: options } = parseArgs({
  options: {
    ...{ record: flag, 'without-keepalived': flag, 'three-nodes': flag, nopreempt: flag },
    ...{ update: flag, busy: flag, only: { type: 'string', default: '' } },
    ...{ managed: flag, 'only-drawn': flag, seed: { type: 'string' }, watch: { type: 'string' } },
    events: { type: 'string', default: '20' },
  },
});
export const release = process.env['KP2PCM_RELEASE'];
if (options.update && !release) throw new Error('--update needs KP2PCM_RELEASE');
if (options.record && (release || process.argv.length > (options.only ? 5 : 3)))
  throw new Error('--record takes no other option than --only');

export const machines = ['lb1', 'lb2', 'lb3'];
const nodes = machines.slice(0, options['three-nodes'] ? 3 : 2);
export const variant = {
  nodes,
  preempts: !options.nopreempt,
  isManaged: options.managed,
};
export const clusterName = process.env['KP2PCM_CLUSTER'] ?? 'services';

let failedChecks = 0;
export const countFailedChecks = (): number => failedChecks;

export function check(isMet: boolean, text: string): void {
  printLine(`${isMet ? 'ok    ' : 'NOT OK'}  ${text}`);
  if (isMet) return;
  failedChecks++;
  process.exitCode = 1;
}
