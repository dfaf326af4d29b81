/** The systemd unit that runs Keepalived as an LVS health checker after the migration. */
export const checkerUnit = 'keepalived-checker.service';
export const checkerUnitPath = `/etc/systemd/system/${checkerUnit}`;
export const checkerFilePath = '/etc/keepalived/keepalived-checker.conf';

/**
 * The unit file of the health checker. It is a separate unit rather than a drop-in for keepalived.service, so
 * it has no effect before the cutover, even if Keepalived restarts. After the cutover, keepalived.service
 * stays stopped and disabled, and starting either unit stops the other. Type=simple works with every
 * Keepalived release, whereas the packaged units differ by build.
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
