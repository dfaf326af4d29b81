// Nothing reads keepalived.conf after a migration, so the files of the nodes drift apart before a rollback needs them.
import { countRequestsDuring } from './lost-requests.ts';
import type { Pair } from './pair.ts';
import { waitForCheckScript, waitForRecovery } from './play-event.ts';

const file = '/etc/keepalived/keepalived.conf';

/** With each of these edits on lb2, Keepalived would have a split brain or lack a VIP. The key must be in the message. */
const harmfulEdits: Readonly<Record<string, string>> = {
  auth_pass: 's/auth_pass .*/auth_pass Rotated7/',
  virtual_router_id: 's/virtual_router_id 52/virtual_router_id 62/',
  unicast_peer: 's/^\\s*192.0.2.1$/192.0.2.9/',
  '2001:db8:77::50': '/2001:db8:77::50/d',
};

async function judgeRefusal(pair: Pair, subject: string): Promise<string[]> {
  const scripts = {
    'check.sh': () => pair.runStoredScript('lb1', 'check.sh'),
    'rollback.sh': () => pair.rollBack(),
  };
  const faults: string[] = [];
  for (const [name, run] of Object.entries(scripts)) {
    const { status, stdout } = await run();
    const isNamed = stdout
      .split('\n')
      .some((line) => line.includes('keepalived.conf') && line.includes(subject));
    if (status !== 1 || !isNamed)
      faults.push(`${name} does not stop at ${subject}, and exits with ${status}:\n${stdout}`);
    if (stdout.includes('Rotated7')) faults.push(`${name} prints the password`);
  }
  return [...faults, ...(await waitForRecovery(pair))];
}

/** Makes each harmful edit and takes it back. It leaves a harmless one, which must not stop the next rollback. */
export async function refuseRollbackAfterDrift(pair: Pair): Promise<string[]> {
  const faults: string[] = [];
  const counts = await countRequestsDuring(pair, async () => {
    for (const [subject, edit] of Object.entries(harmfulEdits)) {
      if (faults.length > 0) return;
      await pair.cluster.run('lb2', `sed -i.before '${edit}' ${file}; ! cmp -s ${file}{,.before}`);
      faults.push(...(await judgeRefusal(pair, subject)));
      await pair.cluster.run('lb2', `mv ${file}{.before,}`);
    }
  });
  if (counts.some(({ failed }) => failed > 0))
    faults.push('requests have failed during the refused rollbacks');
  if (faults.length > 0) return faults;
  await pair.cluster.run(
    'lb2',
    `sed -i 's/priority 100/priority 90/' ${file}; grep -q 'priority 90' ${file}`,
  );
  return waitForCheckScript(pair, 'lb1');
}
