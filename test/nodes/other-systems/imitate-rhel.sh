#!/usr/bin/env bash
# Usage: imitate-rhel.sh firewalld|nftables
# Runs on a test node with Debian 11. Makes it behave like RHEL 8 where a migration can tell the difference.
# docs/reference/systems.md lists these points.
set -euo pipefail

printf '%s\n' ID=rhel ID_LIKE=fedora 'VERSION_ID="8.10"' >/usr/lib/os-release
mkdir -p /etc/{sysconfig,nftables,sudoers.d} /etc/systemd/system/nftables.service.d /usr/lib/hidden
echo 'Defaults secure_path = /sbin:/bin:/usr/sbin:/usr/bin' >/etc/sudoers.d/path

cp -a /exchange/rhel-programs /opt/
for program in /opt/rhel-programs/programs/*; do
  for path in {,/usr}/{bin,sbin}/"${program##*/}"; do
    if [[ -e $path ]]; then ln -s "$program" "$path.new" && mv "$path.new" "$path"; fi
  done
done

write_unit() { # NAME SETTING...
  printf '%s\n' '[Unit]' After=network-online.target '[Service]' Type=forking "PIDFile=/run/$1.pid" "${@:2}" \
    '[Install]' WantedBy=multi-user.target >"/lib/systemd/system/$1.service"
  rm -f "/etc/init.d/$1" "/etc/default/$1"
}
# shellcheck disable=SC2016 # systemd expands the variable
write_unit keepalived KillMode=process EnvironmentFile=-/etc/sysconfig/keepalived \
  'ExecStart=/usr/sbin/keepalived $KEEPALIVED_OPTIONS'
echo 'KEEPALIVED_OPTIONS="-D"' >/etc/sysconfig/keepalived
write_unit nginx 'ExecStartPre=/usr/sbin/nginx -t' ExecStart=/usr/sbin/nginx KillSignal=SIGQUIT TimeoutStopSec=5 \
  KillMode=mixed PrivateTmp=true

# Debian 11 enables this second daemon of pcsd instead.
printf '%s\n' '[Unit]' {Requires,After}=pcsd-ruby.service | install -D -m 644 /dev/stdin /etc/systemd/system/pcsd.service.d/ruby.conf

if [[ $1 == firewalld ]]; then
  systemctl disable --now nftables
  dpkg -i /exchange/other-systems/firewalld/*.deb
  systemctl enable --now firewalld
  # The nodes are in a subnet that is the source of another zone than that of the interface.
  firewall-cmd --permanent --zone=internal --add-source=192.0.2.0/29
  firewall-cmd --permanent --zone=internal --add-protocol=vrrp
  firewall-cmd --permanent --zone=public --add-interface=eth0
  firewall-cmd --permanent --zone=public --add-service=http
  firewall-cmd --reload
else
  echo 'include "/etc/nftables/main.nft"' >/etc/sysconfig/nftables.conf
  cat >/etc/nftables/main.nft <<'END'
flush ruleset
table inet nftables_svc {
  chain wanted {
    ct state established,related accept
    iif lo accept
    tcp dport 22 accept
  }
  chain INPUT {
    type filter hook input priority filter + 20; policy accept;
    jump wanted
    reject
  }
}
END
  printf '%s\n' '[Service]' ExecStart= 'ExecStart=/usr/sbin/nft -f /etc/sysconfig/nftables.conf' \
    >/etc/systemd/system/nftables.service.d/file.conf
fi
systemctl daemon-reload
if [[ $1 == nftables ]]; then systemctl restart nftables; fi

mv /usr/bin/apt{,-get,-cache} /usr/lib/hidden/
cat >/usr/bin/rpm <<'END'
#!/bin/bash
[[ $1 == -q ]] || exit 2
status=0
for name in "${@:2}"; do
  if dpkg -s "${name/#iputils/iputils-arping}" &>/dev/null; then echo "$name"; else
    echo "package $name is not installed" && status=1
  fi
done
exit "$status"
END
# RHEL's packages start and enable nothing. They create neither a cluster nor the certificates of corosync-qnetd.
cat >/usr/bin/dnf <<'END'
#!/bin/bash
set -e
while [[ $1 == -* ]]; do shift; done
case $1 in
  list) exec /usr/lib/hidden/apt-cache show "${@:2}" ;;
  install) shift ;;
  *) exit 2 ;;
esac
install -m 755 <(printf '#!/bin/sh\nexit 101\n') /usr/sbin/policy-rc.d
known=$(ls /lib/systemd/system)
DEBIAN_FRONTEND=noninteractive /usr/lib/hidden/apt-get -q -y install "$@" $([[ $* != *pcs* ]] || echo pacemaker-cli-utils)
rm /usr/sbin/policy-rc.d
for unit in $(ls /lib/systemd/system | grep -vxF "$known"); do
  systemctl disable "$unit" || true
  if [[ $unit == corosync.service ]]; then rm -f /etc/corosync/{corosync.conf,authkey}; fi
  if [[ $unit == corosync-qnetd.service ]]; then
    rm -rf /etc/corosync/qnetd/nssdb
    # New certificates get the owner of this directory.
    install -d -m 770 -o coroqnetd -g coroqnetd /etc/corosync/qnetd
  fi
done
END
chmod +x /usr/bin/{rpm,dnf}
