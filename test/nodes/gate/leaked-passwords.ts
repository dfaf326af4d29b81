// Searches the nodes for the passwords of keepalived.conf.
import { commandPassword, vrrpPassword } from './forms.ts';
import type { Pair } from './pair.ts';

/** /root has the generated scripts. Only root can read the backup of keepalived.conf, and the stored secrets. */
const search = `find_passwords() { grep -e ${commandPassword} -e ${vrrpPassword} "$@"; }
find_passwords -rlsI --exclude-dir={backup,secrets} /root /tmp /var/log /var/lib/{kp2pcm,pacemaker,pcsd} /usr/lib/ocf/resource.d/kp2pcm
cibadmin --query 2>/dev/null | find_passwords -l --label='the CIB'
journalctl --output=export | find_passwords -al --label='the journal'
bzcat /var/lib/pacemaker/pengine/*.bz2 2>/dev/null | find_passwords -l --label='the inputs of the scheduler'`;

/** Lists the outputs, logs and cluster configurations that have a password. */
export async function listLeakedPasswords({ cluster, nodes, output }: Pair): Promise<string[]> {
  const faults: string[] = [];
  const printed = output.map(({ text }) => text).join('');
  if ([commandPassword, vrrpPassword].some((password) => printed.includes(password)))
    faults.push('a script has printed a password');
  for (const node of nodes) {
    const { stdout } = await cluster.tryRun(node, `set +e +o pipefail\n${search}`);
    faults.push(...(stdout.match(/.+/g) ?? []).map((place) => `a password is in ${place} on ${node}`));
  }
  return faults;
}
