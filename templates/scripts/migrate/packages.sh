# Every node needs these programs and packages, in addition to those that declare_needs lists for the plan.
needs_programs ip systemctl keepalived pcs corosync crm_resource crm_simulate cibadmin tar
# The regular expression also matches resource-agents-base and -extra, into which Ubuntu 24.04 has split the package.
needs_debian_packages pacemaker pacemaker-cli-utils corosync pcs '^resource-agents(-(base|extra))?$'
needs_fedora_packages pacemaker corosync pcs resource-agents

node_list_missing_programs() { # PROGRAM|AGENT...
  local name path
  for name in "$@"; do
    path=${name//://}
    if ! command -v "${path/#ocf//usr/lib/ocf/resource.d}" >/dev/null; then echo "$name"; fi
  done
}

# Installed packages are not upgraded, because an upgrade would restart a running cluster.
node_install_packages() { # "DEBIAN-PACKAGE..." "FEDORA-PACKAGE..."
  # shellcheck disable=SC2086 # one word for each package
  if command -v apt-get >/dev/null; then
    DEBIAN_FRONTEND=noninteractive apt-get -q -y --no-upgrade install $1
  else
    # ELRepo has DRBD's agent in drbd9x-utils, and no package drbd-pacemaker.
    if [[ -z $(node_list_missing_programs ocf:linbit:drbd) ]]; then set -- "$1" "${2/drbd-pacemaker/}"; fi
    { rpm -q $2 || true; } | sed -n 's/^package \(.*\) is not installed$/\1/p' | xargs -r dnf -q -y install
  fi
}
