import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { bundleFolder, deliverBundle } from './bundle.ts';
import type { LiveCluster } from './live-cluster.ts';
import type { Ended } from './run-command.ts';

/** Puts a plain output directory on lb1, or only the migrate.sh that kp2pcm prints on standard output. */
export async function deliverPlain(cluster: LiveCluster, plan: Plan, form: 'directory' | 'one file') {
  await cluster.run('lb1', `rm -rf ${bundleFolder}`);
  await deliverBundle(cluster, 'lb1', emitArtefacts(plan, form === 'one file' ? ['migrate.sh'] : undefined));
}

/** As BASH_ENV of migrate.sh: kills the script just before its first command that begins with KILL_BEFORE. */
const killer = `unset BASH_ENV
trap 'if [[ $BASH_COMMAND == "$KILL_BEFORE"* ]]; then kill -KILL $$; fi' DEBUG
`;

/** Runs the plain migrate.sh on lb1, and types the password and the answer as an administrator does. */
export async function runPlainMigration(
  cluster: LiveCluster,
  { names = [], killBefore }: { readonly names?: readonly string[]; readonly killBefore?: string } = {},
): Promise<Ended> {
  await cluster.write('lb1', '/root/killer', killer);
  await cluster.write('lb1', '/root/kill-before', killBefore ?? '');
  const environment =
    killBefore === undefined ? '' : 'BASH_ENV=/root/killer KILL_BEFORE=$(</root/kill-before)';
  // pcs reads all input that is waiting, so the answer has to come after the question.
  const script = `cd ${bundleFolder}; rm -f /root/ended; : >/root/output
    type_answers() {
      echo password
      until grep -q 'Type yes' /root/output || [[ -e /root/ended ]]; do sleep 0.5; done
      echo yes
    }
    ${environment} bash migrate.sh ${names.join(' ')} < <(type_answers 2>/dev/null) >/root/output 2>&1
    status=$?; touch /root/ended; cat /root/output; exit $status`;
  return cluster.attempt('lb1', script);
}

/** Runs a plain script that needs at most the answer yes. */
export function runPlainScript(cluster: LiveCluster, node: string, path: string): Promise<Ended> {
  return cluster.attempt(node, `bash ${path} 2>&1`, 'yes\n');
}

/** Returns the output of a script, and throws unless the script has ended with this status. */
export function requireStatus(expected: number, { status, stdout }: Ended): string {
  if (status !== expected) throw new Error(`The script ended with ${status}, not ${expected}:\n${stdout}`);
  return stdout;
}
