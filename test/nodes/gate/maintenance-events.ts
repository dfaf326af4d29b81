// An administrator's routine work on packages and on the network.
import { type GateEvent, run } from './event.ts';

/** Runs prerm, preinst and postinst as an upgrade does. */
export const upgrade = (packages: string): string => `dpkg-reconfigure --frontend=noninteractive ${packages}`;

export const maintenanceEvents: Readonly<Record<string, GateEvent>> = {
  'service-upgrade': {
    cause: run(upgrade('nginx-common nginx haproxy')),
    only: { target: 'both', forms: ['managed'] },
  },
  'cluster-upgrade': {
    cause: run(upgrade('keepalived'), upgrade('keepalived corosync pacemaker')),
    inspection: "if systemctl is-active --quiet keepalived; then echo 'Keepalived runs again'; fi",
    only: { target: 'active', forms: ['default'] },
  },
  'network-restart': {
    cause: run(`printf 'iface eth0 inet static\\naddress %s\\n' $own >/run/interfaces
      ifdown --force -i /run/interfaces eth0; ifup -i /run/interfaces eth0`),
    only: { target: 'both', forms: ['default'] },
  },
};
