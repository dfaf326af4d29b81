# Every node needs these programs and packages, in addition to those that declare_needs lists for the plan.
needs_programs ip systemctl keepalived pcs corosync crm_resource crm_simulate cibadmin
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

node_check_repository() {
  local name no_proxy=$original_no_proxy
  if command -v pcs >/dev/null || command -v apt-get >/dev/null || dnf -q list pcs >/dev/null; then return 0; fi
  name=$(dnf -q repolist --disabled | grep -ioE '^(ha|ol[0-9]+_addons|(rhel-.*-)?highavailability(-rpms)?) ' || true)
  echo "problem no enabled repository has pcs. Run: dnf config-manager --set-enabled ${name:-HIGHAVAILABILITY-REPO}"
}

install_packages() {
  local lacks text
  say "Installing the packages on ${nodes[*]}. That can take some minutes."
  text=$(sed -E 's/=[^ ,]+//g' <<<"apt-get install${plan[debian]}, or dnf install${plan[fedora]}")
  log_description_and_run "on ${nodes[*]}, as far as missing: $text" \
    on_nodes "${nodes[*]}" node_install_packages "${plan[debian]# }" "${plan[fedora]# }"
  if [[ $dry_run == yes ]]; then return 0; fi
  lacks=$(on_nodes "${reachable_nodes[*]}" node_list_missing_programs "${requirements[@]}" | sed 's/ / still lacks /')
  if [[ -n $lacks ]]; then
    die "The packages are installed, but ${lacks//$'\n'/, }. Install that manually, and run the script again."
  fi
  check_releases hide
  query_nodes "${cluster[missing]}" node_report_expired_account
  print_messages_from_nodes
  exit_if_problems_found "The packages are installed, and nothing else has been changed."
}

# A package of the form NAME=PROGRAM is needed only if that program or agent is missing. Another package may have it.
node_select_packages() { # "PACKAGE..."
  local word words
  read -ra words <<<"$1"
  for word in "${words[@]}"; do
    if [[ $word != *=* || -n $(node_list_missing_programs "${word#*=}") ]]; then printf ' %s' "${word%=*}"; fi
  done
}

# Installed packages are not upgraded, because an upgrade would restart a running cluster.
# shellcheck disable=SC2046,SC2086 # one word for each package
node_install_packages() { # "DEBIAN-PACKAGE..." "FEDORA-PACKAGE..."
  local output no_proxy=$original_no_proxy
  if command -v apt-get >/dev/null; then
    # On Ubuntu 24.04, needrestart would restart each service with an outdated library, on all nodes at the same time.
    export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
    set -- $(node_select_packages "$1")
    # pacemaker recommends all fence agents. Those in turn only recommend the programs that some of them need.
    if [[ " $* " != *' fence-agents '* ]]; then set -- --no-install-recommends "$@"; fi
    # unattended-upgrades may hold the lock. The lists of packages may be outdated, or missing as in a cloud image.
    set -- apt-get -q -y -o DPkg::Lock::Timeout=300 --no-upgrade --no-remove install "$@"
    output=$({ "$@" || { apt-get -q update && "$@"; }; } 2>&1) && return 0
  else
    set -- $({ rpm -q $(node_select_packages "$2") || true; } | sed -n 's/^package \(.*\) is not installed$/\1/p')
    output=$(xargs -r dnf -q -y install <<<"$*" 2>&1) && return 0
  fi
  # Only a failure is printed, so that the output of another node cannot hide it. apt and dnf have their own logs.
  echo "$output" && return 1
}
