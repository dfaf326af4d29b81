/** The systemd unit that runs Keepalived as an LVS health checker after the migration. */
export const checkerUnit = 'keepalived-checker.service';
export const checkerUnitPath = `/etc/systemd/system/${checkerUnit}`;
export const checkerFilePath = '/etc/keepalived/keepalived-checker.conf';

/**
 * The systemd unit file that runs Keepalived as an LVS health checker.
 * - It is not a drop-in for keepalived.service, so a restart of Keepalived before the cutover does not activate it.
 * - After the cutover, keepalived.service stays stopped and disabled. Starting either unit stops the other.
 * - It uses Type=simple, which works with every Keepalived release. The packaged units differ by build.
 */
export const checkerUnitText = `[Unit]
Description=Keepalived as health checker: it balances services, and Pacemaker holds the addresses
Documentation=man:keepalived(8)
After=network-online.target keepalived.service
Wants=network-online.target
Conflicts=keepalived.service
ConditionFileNotEmpty=${checkerFilePath}

[Service]
ExecStart=/usr/sbin/keepalived --dont-fork --check --use-file=${checkerFilePath}
ExecReload=/bin/kill -HUP $MAINPID
Restart=on-failure
RestartSec=5

[Install]
WantedBy=multi-user.target
`;
