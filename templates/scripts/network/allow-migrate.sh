add_hook edit_cib disable_unsafe_live_migration

# Removes allow-migrate from kp2pcm's resources in a CIB file if any node's Pacemaker has bugs in migrate_to and
# migrate_from. One such node is enough, because any node can be elected to schedule the moves for the whole cluster.
disable_unsafe_live_migration() { # FILE
  local node_output setting
  setting=$(IFS='|' && printf '%s' "${planned_ids[*]//./\\.}")
  setting="<nvpair( name=\"allow-migrate\"| id=\"($setting)-meta_attributes[^\"]*\"| value=\"true\"){3}"
  if ! grep -qsE "$setting" "$1" || ((${#reachable_nodes[@]} == 0)); then return 0; fi
  node_output=$(on_nodes "${reachable_nodes[*]}" node_print_pacemaker_version_if_buggy) || true
  if [[ -z $node_output ]]; then return 0; fi
  edit_cib_file sed -i -E "/$setting/d" "$1"
  warn "Pacemaker is too old to migrate VIPs safely (${node_output//$'\n'/, }). Each move stops and then starts them," \
    "with a few tenths of a second of downtime. Run migrate.sh again after you have updated Pacemaker."
}

# Prints this node's Pacemaker version if that version mishandles an interrupted migrate_to/migrate_from. The bug
# affects all versions up to 2.0.4, and 2.1.5 unless the distribution has patched it.
node_print_pacemaker_version_if_buggy() {
  local version package
  version=$(crm_resource --version 2>/dev/null | awk 'NR == 1 { sub(/-.*/, "", $2); print $2 }') || true
  if [[ $version == 2.1.5 ]]; then
    if package=$(dpkg-query --show --showformat='${Version}' pacemaker 2>/dev/null); then
      if dpkg --compare-versions "$package" ge 2.1.5-1+deb12u1; then return 0; fi
    elif rpm --query --changelog pacemaker 2>/dev/null | grep 'migration history cleanup' >/dev/null; then
      return 0
    fi
  elif [[ -z $version ]] || printf '%s\n' 2.0.5 "$version" | sort -VC; then
    return 0
  fi
  echo "$version"
}
