import type { NfsService } from '../../companion/service-shape.ts';
import type { PlanFile } from '../../plan/plan.ts';
import { quoteForSystemd } from '../../shell/quote-systemd.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { stateOf } from './service-resources.ts';

/**
 * What clients need to keep their locks when the server moves. Run on Debian 12 with Linux 6.1: without the first file writing
 * to a locked file fails after a move; without the second the stop of ocf:heartbeat:nfsserver fails, since it mounts the shared
 * directory at /var/lib/nfs and does not end nfsdcld, which has a file open there, if an init script exists beside the unit.
 */
export function nfsFiles(nfs: NfsService, name: string, addresses: readonly string[]): PlanFile[] {
  // resource-agents 4.10 has a parameter for it, nfs_server_scope. Linux' limit is 64 characters; hostname(1) refuses colons.
  const scope = [name, ...addresses].slice(0, 2).join('-').slice(0, 64);
  const start = `echo ${quoteText(scope)} >/proc/sys/kernel/hostname; exec /usr/sbin/rpc.nfsd $RPCNFSDARGS`;
  const server = dropIn(
    'nfs-server.service',
    ['[Service]', 'ExecStart=', `ExecStart=/usr/bin/unshare --uts /bin/sh -c ${quoteForSystemd(start)}`],
    'gives the NFS server the same name on all nodes, so that clients take their locks back after a move',
  );
  if (stateOf(nfs) === undefined) return [server];
  const why = 'ends nfsdcld with the NFS server, so that the state of its clients can move';
  return [server, dropIn('nfsdcld.service', ['[Unit]', 'PartOf=nfs-server.service'], why)];
}

const dropIn = (unit: string, lines: readonly string[], why: string): PlanFile => ({
  path: `/etc/systemd/system/${unit}.d/kp2pcm.conf`,
  mode: '0644',
  content: `${lines.join('\n')}\n`,
  why,
});

/**
 * sm-notify refuses an address without a name. ocf:heartbeat:nfsnotify looks for the clients in /var/lib/nfs/statd, and
 * Debian's rpc.statd writes them into /var/lib/nfs (nfs-utils 2.6.2, resource-agents 4.7 and 4.12).
 */
export function tellOfLocks(
  name: string,
  nfs: NfsService,
  addresses: readonly string[],
  nodes: string,
): string {
  const state = stateOf(nfs);
  const directory = quoteText(state ?? '/var/lib/nfs');
  const where = state === undefined ? `on ${nodes}` : 'where the disk is mounted';
  const named = addresses.length === 0 ? 'the address' : addresses.join(' and ');
  const restart =
    state === undefined
      ? ''
      : ` After the migration run \`pcs resource restart ${name}-server\` once, which takes the address away for a moment: from then on clients keep their locks when the server moves.`;
  return `${restart} After a move clients wait until all of them have reclaimed their locks; if one has gone without an unmount, or uses NFSv4.0, until \`grace-time\` of /etc/nfs.conf has passed (90 s). Clients of NFSv3 are notified to reclaim their locks only if ${named} has a name on ${nodes}, in /etc/hosts or DNS. On Debian and Ubuntu this also needs \`mkdir -p ${directory} && ln -s . ${directory}/statd\`, ${where}.`;
}
