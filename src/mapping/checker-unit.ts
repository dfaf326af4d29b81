/** The systemd unit that runs Keepalived as an LVS health checker after the migration. */
export const checkerUnit = 'keepalived-checker.service';
export const checkerUnitPath = `/etc/systemd/system/${checkerUnit}`;
export const checkerFilePath = '/etc/keepalived/keepalived-checker.conf';

/**
 * The text of keepalived-checker.service, the systemd unit that runs Keepalived only as an LVS health checker.
 * - It is a separate unit and not a drop-in for keepalived.service. With a drop-in, a restart of Keepalived before the
 * cutover would turn off VRRP while Keepalived is still responsible for the VIPs.
 * - It conflicts with keepalived.service, which stays stopped and disabled after the cutover.
 * - It stops after Pacemaker, so that the VIPs leave a node before its IPVS table is emptied.
 * - It restarts at once, because a checker that ends empties that table, also after SIGTERM.
 * - It uses Type=simple, which works with every release and build of Keepalived.
 */
export const checkerUnitText = `[Unit]
Description=Keepalived as health checker: it balances services, and Pacemaker holds the addresses
Documentation=man:keepalived(8)
After=network-online.target keepalived.service
Before=pacemaker.service
Wants=network-online.target
Conflicts=keepalived.service
ConditionFileNotEmpty=${checkerFilePath}

[Service]
ExecStart=/usr/sbin/keepalived --dont-fork --check --use-file=${checkerFilePath}
ExecReload=/bin/kill -HUP $MAINPID
Restart=always

[Install]
WantedBy=multi-user.target
`;
