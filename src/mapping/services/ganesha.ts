import type { GaneshaService } from '../../companion/service-shape.ts';
import type { PlanFile } from '../../plan/plan.ts';
import { quoteForSystemd } from '../../shell/quote-systemd.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { stateOf } from './service-resources.ts';

/** Where the server has its clients, unless RecoveryRoot says otherwise. */
const usualState = '/var/lib/nfs/ganesha';

/**
 * At its first start the server gets a directory of the shared disk in the place of its own, with what it has there, so that
 * it knows the clients of the other nodes.
 */
export function ganeshaFiles(service: GaneshaService): PlanFile[] {
  const state = stateOf(service, 'ganesha');
  if (state === undefined) return [];
  const shared = quoteText(state);
  const move = `test -d ${shared} || cp -r ${usualState} ${shared} || mkdir ${shared}; mv ${usualState} ${usualState}.before; ln -s ${shared} ${usualState}`;
  const lines = [
    '# Clients take their locks back from the next server only if it knows them.',
    '[Service]',
    `ExecStartPre=/bin/sh -c ${quoteForSystemd(`test -L ${usualState} || { ${move}; }`)}`,
  ];
  return [
    {
      path: '/etc/systemd/system/nfs-ganesha.service.d/kp2pcm.conf',
      mode: '0644',
      content: `${lines.join('\n')}\n`,
      why: 'gives nfs-ganesha the state of its clients on the shared disk',
    },
  ];
}

/** How long clients wait after a move, measured with nfs-ganesha 4.3 and 6.5, and clients of NFSv4.1. */
export function tellOfLease(name: string, service: GaneshaService): string {
  const restart =
    stateOf(service, 'ganesha') === undefined
      ? 'Put RecoveryRoot on a disk that all nodes share, or clients lose their locks at each move.'
      : `After the migration run \`pcs resource restart ${name}\` once: from then on clients keep their locks when the server moves.`;
  return ` ${restart} When the server has moved, clients can write again after 8 to 14 s with \`Lease_Lifetime = 10;\` in the block NFSv4 of /etc/ganesha/ganesha.conf, and later with the default of 60. If a client has gone without an unmount, or uses NFSv4.0, all wait for Grace_Period (90 s).`;
}
