/** The units, and their processes, for logins, the network, the firewall, the base system and the cluster itself. */
const unitsOfNode: readonly RegExp[] = [
  /^(?:sshd?|dropbear|sssd)$/,
  /^(?:network|networking|network-?manager|wickedd?|dhcpcd|dhclient|ifup@.*)$/i,
  /^(?:openvswitch(?:-switch)?|ovs-vswitchd|ovsdb-server)$/,
  /^(?:firewalld|ip6?tables|nftables|ufw|netfilter-persistent|shorewall6?)$/,
  /^(?:systemd(?:-(?!nspawn@).*)?|dbus(?:-.*)?|udev|polkitd?|auditd|iscsid|multipathd)$/,
  /^(?:keepalived|pacemaker|corosync|pcsd|sbd$|kp2pcm)/,
];

/** True if the node itself needs this systemd unit, also while it is in standby and runs no resource. */
export function isUnitOfNode(unit: string): boolean {
  const name = unit.replace(/\.(?:service|socket|target)$/, '');
  return unitsOfNode.some((pattern) => pattern.test(name));
}

/** True if a unit runs containers, virtual machines or other programs, which would all stop with it. */
export function runsOtherWorkloads(unit: string): boolean {
  return /^(?:snap\.)?(?:docker|containerd|podman|cri-?o|kubelet|k[03]s|rke2|microk8s|nomad|libvirtd|virtqemud|lx[cd]|incus|supervisord?)(?:$|\.|-agent$|-server$)/.test(
    unit,
  );
}
