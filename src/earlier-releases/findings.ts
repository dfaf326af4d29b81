import { defineMessageTypes } from '../../grammar/source/diagnostic.ts';

/** Messages that only earlier releases report. `kp2pcm explain` still describes them for readers of old logs. */
export const retiredFindings = defineMessageTypes({
  agentMissing: `KP336 note: a resource agent is not installed on this machine
    Only earlier versions of kp2pcm report this, because their verify command ran pcs.
    The nodes need the resource agent or systemd unit before the migration. migrate.sh checks this on each node.`,
  serviceOutweighs: `KP575 note: the VIPs follow a service, whatever its weight
    Only kp2pcm 0.8.0 and earlier report this. A weight now counts as it does in Keepalived.`,
});
