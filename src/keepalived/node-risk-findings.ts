import { defineMessageTypes } from '../../grammar/source/diagnostic.ts';

const stopsPreflight = 'The preflight of migrate.sh stops until you remove the cause or accept this risk.';

/** templates/scripts/migrate/risks.sh lists these codes too. */
export const nodeRiskFindings = defineMessageTypes({
  leasedAddress: `KP771 warning: Corosync uses a dynamic address
    A node leaves the cluster if its DHCP lease gives it another address. Make the address static. If the DHCP server or
    your cloud reserves it, accept this risk. ${stopsPreflight}`,
  unsavedFirewall: `KP772 warning: firewalld allows cluster traffic only until the next boot
    A node that boots would then cause a split brain. Add the same rules with --permanent. ${stopsPreflight}`,
  unitWithoutStarter: `KP773 warning: only Keepalived starts a unit at boot
    The unit of Keepalived has Wants=, Requires= or BindsTo= for a unit that is not enabled, and that the cluster does
    not run. Enable that unit. ${stopsPreflight}`,
  lostVariable: `KP774 warning: scripts lose a variable of Keepalived’s unit
    Under Pacemaker, check scripts and notify scripts get only the variables in /etc/kp2pcm/environment. Add the
    variable there on each node. ${stopsPreflight}`,
  lostStartCommand: `KP775 warning: a command of Keepalived’s unit no longer runs at boot
    Whatever ExecStartPre= or ExecStartPost= sets up would be missing after the next boot. Move the command to a unit
    of its own. ${stopsPreflight}`,
  unreadScriptFences: `KP776 warning: a script that was not read powers off another machine
    The cause and the remedy are those of KP636. ${stopsPreflight}`,
  clusterNotEnabled: `KP777 warning: the existing cluster does not start at boot
    Keepalived does. After a power loss of all nodes, the VIPs would stay down. Run pcs cluster enable --all.
    ${stopsPreflight}`,
  otherNetwork: `KP778 warning: Corosync depends on another network than VRRP
    A failure of that network would cause a split brain or stop the VIPs. Give Corosync a link on the network of VRRP.
    ${stopsPreflight}`,
  missingCheckerPassword: `KP779 warning: the health checker lacks the password of its key
    It would remove all real servers that have an SSL_GET check. Write the line that KP340 names into
    /etc/keepalived/keepalived-checker.secret. ${stopsPreflight}`,
  nfsCannotMove: `KP780 warning: a node cannot run the NFS server
    The node lacks the shared disk, or cannot resolve the name of a client. A failover to it would fail.
    ${stopsPreflight}`,
});
