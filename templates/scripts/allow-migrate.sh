# Resources with allow-migrate: old releases of Pacemaker cannot migrate them safely.

# Any node may be the one that plans for all. Resources that are not the plan's keep their setting.
let_migrate_only_safely() { # FILE
  local said setting
  setting=$(IFS='|' && printf '%s' "${planned_ids[*]//./\\.}")
  setting="<nvpair( name=\"allow-migrate\"| id=\"($setting)-meta_attributes[^\"]*\"| value=\"true\"){3}"
  if ! grep -qsE "$setting" "$1" || ((${#reachable_nodes[@]} == 0)); then return 0; fi
  said=$(on_each "${reachable_nodes[*]}" node_old_pacemaker) || true
  if [[ -z $said ]]; then return 0; fi
  on_file sed -i -E "/$setting/d" "$1"
  warn "Pacemaker is too old to migrate VIPs safely (${said//$'\n'/, }). Each move stops and then starts them, with a" \
    "few tenths of a second of downtime. Run migrate.sh again after you have updated Pacemaker."
}

# Its release, if an interrupted migration can go wrong: up to 2.0.4, and 2.1.5 unless the distribution has mended it.
node_old_pacemaker() {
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
