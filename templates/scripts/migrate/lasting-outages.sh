# This part finds settings of a node that work with Keepalived, but would cause an outage in the cluster, most of them
# only after the next boot.
add_hook risks report_lasting_outages

report_lasting_outages() {
  local node id managed=' ' runs_scripts=no
  for id in "${planned_ids[@]}"; do
    case ${plan["agent $id"]:-} in
      systemd:* | *:nginx) managed+="${plan["agent $id"]##*:} " ;;
      ocf:kp2pcm:track | ocf:kp2pcm:track-script | ocf:kp2pcm:notify | ocf:kp2pcm:fifo) runs_scripts=yes ;;
      *:nfsserver) managed+='nfs-server nfs-kernel-server ' ;;
    esac
  done
  query_nodes "${reachable_nodes[*]}" node_report_lasting_outages "$KEEPALIVED_UNIT" "$managed" "$runs_scripts" \
    "${plan[balanced_by]} ${plan[balancers]}"
  print_messages_and_risks_from_nodes
  # migrate.sh enables only a cluster that it has created, because an administrator may prefer to start one by hand.
  if is_cluster_created_by_migration; then return 0; fi
  for node in ${cluster[inside]}; do
    if [[ ${facts["$node UnitFileState"]:-} == enabled && ${facts["$node cluster-boot"]:-} != enabled ]]; then
      report_risk KP777 "$node: Keepalived starts at boot, but the cluster does not. Run: pcs cluster enable $node" "$node"
    fi
  done
}

node_report_lasting_outages() { # KEEPALIVED-UNIT " MANAGED-SERVICE... " RUNS-SCRIPTS ["BALANCED-BY BALANCER..."]
  local text open='trusted .{1,10}active|high-availability|540[45]'
  # firewalld allows cluster traffic now, but its permanent configuration has neither a rule for that nor a `trusted`
  # zone in use. The part `ports` finds a firewall that is closed now.
  if [[ $(firewall-cmd --list-all-zones 2>/dev/null) =~ $open && $(firewall-cmd --get-default-zone) != trusted ]] &&
    text=$(firewall-cmd --permanent --list-all-zones 2>/dev/null || true) && [[ ! $text =~ ${open#*|} ]] &&
    [[ ! $(sed -n '/^trusted\b/,/^$/p' <<<"$text") =~ (interfaces|sources):\ [^[:space:]] ]]; then
    echo "risk KP772 firewalld allows cluster traffic only until the next boot, which would cause a split brain. Add" \
      "the same rule with --permanent, or save all current rules: firewall-cmd --runtime-to-permanent"
  fi
  node_report_unit_overrides "$@"
}

# Reports the local settings in Keepalived's systemd unit that do not apply under Pacemaker. Values are not shown.
node_report_unit_overrides() { # UNIT " MANAGED-SERVICE... " RUNS-SCRIPTS ["BALANCED-BY BALANCER..."]
  local key value word text program variables=''
  text=$(systemctl cat "$1" 2>/dev/null | sed ':a; /\\$/{N; s/\\\n/ /; ba}') || true
  while IFS=$'= \t' read -r key value; do
    program=${value#[\"\']} && program=${program%%[![:alnum:]_./@:+!%-]*}
    case $key=$value in
      "$key=") ;;
      Environment=*) variables+=$(xargs printf '%s\n' <<<"${value//\\?/x}" 2>/dev/null || true)$'\n' ;;
      EnvironmentFile=*) variables+=$(node_hide_quoted_text "${value#-}" 2>/dev/null || true)$'\n' ;;
      Wants=* | Requires=* | BindsTo=*)
        for word in $value; do
          if [[ $2 != *" ${word%.service} "* ]]; then node_report_unit_without_starter "$1" "$word"; fi
        done
        ;;
      ExecStartP*)
        # The health checker of a load balancer gets these commands.
        if [[ "${4:-} " == keepalived*" $this_node "* ]] || node_is_idle_start_command "$program"; then continue; fi
        echo "risk KP775 $1 has $key=$program, which will no longer run at boot. Move it to a unit of its own."
        ;;
      ExecStop*) echo "warn $1 has $key=$program, which the cluster does not run." ;;
    esac
  done < <(awk '/^# \/.*\.(service|conf)$/ { packaged = $2 ~ /^\/(usr\/)?lib\// } !packaged || /^EnvironmentFile=/' <<<"$text")
  if [[ $3 == no ]]; then return 0; fi
  # A variable that the unit itself uses has options of Keepalived, as DAEMON_ARGS does.
  # A word without a value may be the last line of a key in Base64.
  value=$(sed -nE 's/^(\w+)=\s*[^=[:space:]].*/\1/p' <<<"$variables" | while read -r word; do
    [[ $word == @(DAEMON_ARGS|KEEPALIVED_OPTIONS) ]] || grep -qE "^ExecStart=.*[$][{]?$word\b" <<<"$text" ||
      grep -qsE "^(export +)?$word=" /etc/kp2pcm/environment || echo "$word"
  done | xargs)
  if [[ -z $value ]]; then return 0; fi
  echo "risk KP774 $1 sets $value. Under Pacemaker, scripts get only the variables in /etc/kp2pcm/environment. Add" \
    "them there as NAME=VALUE."
}

# Replaces each comment, quoted text and escape with x, because a further line of a value may look like NAME=VALUE.
node_hide_quoted_text() { # FILE
  LC_ALL=C sed -zE 's/(^|\n)[ \t]*[#;][^\n]*|"([^"\\]|\\.)*"?|'"\\B'[^']*'?"'|\\\r?./\1x/g' -- "$1"
}

# A pause, a wait for the network, a test of keepalived.conf and the removal of a PID file set nothing up.
node_is_idle_start_command() { [[ /${1%% *} == */?(-)@(sleep|*wait-online|nm-online|keepalived|rm) ]]; } # COMMAND

node_report_unit_without_starter() { # KEEPALIVED-UNIT UNIT
  local state command="enable $2"
  case $2 in network*.target | nss-*.target | syslog.* | time-*.target | *.device | *%*) return 0 ;; esac
  state=$(systemctl show --property=LoadState,UnitFileState,WantedBy,RequiredBy -- "$2" | sed "s/\b$1//") || true
  if [[ $state != *LoadState=loaded* ]] || grep -qE '^UnitFileState=enabled$|^(Want|Requir)edBy=.*\.(target|service)' <<<"$state"; then
    return 0
  fi
  if [[ $state != *UnitFileState=disabled* ]]; then command="add-wants multi-user.target $2"; fi
  echo "risk KP773 only $1 starts $2 at boot, and will no longer do so. Run: systemctl $command"
}
