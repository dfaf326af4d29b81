#!/usr/bin/env bash
# Runs on a test node with Debian 11 and without the cluster packages. Makes it behave like Ubuntu 24.04 where a
# migration can tell the difference. docs/reference/systems.md lists these points.
set -euo pipefail

printf '%s\n' ID=ubuntu ID_LIKE=debian 'VERSION_ID="24.04"' >/usr/lib/os-release

cat >/usr/local/sbin/after-dpkg <<'END'
#!/bin/sh
# The cluster of Ubuntu's package has no name for its node.
if grep -qs '^\s*name: node1' /etc/corosync/corosync.conf; then
  sed -i 's/name: node1/# &/' /etc/corosync/corosync.conf
fi
# needrestart does this after a library has been upgraded, unless it is suspended.
if [ -z "$NEEDRESTART_SUSPEND" ]; then
  touch /root/needrestart-has-run
  systemctl try-restart keepalived nginx
fi
END
chmod +x /usr/local/sbin/after-dpkg
echo 'DPkg::Post-Invoke { "/usr/local/sbin/after-dpkg"; };' >/etc/apt/apt.conf.d/99after-dpkg

systemctl disable --now nftables
dpkg -i /exchange/other-systems/ufw/*.deb
# Keepalived's adverts go to a multicast address.
for rule in 22/tcp 80/tcp 'to 224.0.0.18'; do
  # shellcheck disable=SC2086 # a rule has several words
  ufw allow $rule
done
ufw logging off
ufw --force enable
