# Programs that every node must have, and the packages with them: of Debian 12 and 13, and of Fedora and its relatives.
# What the plan needs besides is added to these.
requires ip systemctl keepalived pcs corosync crm_resource crm_simulate cibadmin tar
# Ubuntu 24.04 has divided resource-agents, and apt-get takes a pattern.
debian_has pacemaker pacemaker-cli-utils corosync pcs '^resource-agents(-(base|extra))?$'
fedora_has pacemaker corosync pcs resource-agents

node_lacks() { # PROGRAM|AGENT...
  local name path
  for name in "$@"; do
    path=${name//://}
    if ! command -v "${path/#ocf//usr/lib/ocf/resource.d}" >/dev/null; then echo "$name"; fi
  done
}

# What is there is not upgraded: that would restart a cluster that runs.
node_install_packages() { # "DEBIAN-PACKAGE..." "FEDORA-PACKAGE..."
  # shellcheck disable=SC2086 # one word for each package
  if command -v apt-get >/dev/null; then
    DEBIAN_FRONTEND=noninteractive apt-get -q -y --no-upgrade install $1
  else
    { rpm -q $2 || true; } | sed -n 's/^package \(.*\) is not installed$/\1/p' | xargs -r dnf -q -y install
  fi
}
