# Inspects a DRBD resource on a node. inspect_copies describes the output.
node_inspect_drbd() {
  local name=${setting[drbd_resource]:-} drbdadm=(drbdadm -c "${setting[drbdconf]:-/etc/drbd.conf}") role link disks
  node_inspect_units '' drbd.service
  if ! role=$("${drbdadm[@]}" role "$name" 2>/dev/null) || [[ $role != @(Primary|Secondary)* ]]; then
    echo 'role stopped'
    echo "behind the DRBD resource $name is not up. Check the name (drbdadm sh-resources), and run: drbdadm up $name"
    return 0
  fi
  if [[ $role == Primary* ]]; then echo 'role primary'; else echo 'role replica'; fi
  link=$("${drbdadm[@]}" cstate "$name" | sort -u | xargs) disks=$("${drbdadm[@]}" dstate "$name" | sort -u | xargs)
  if [[ $link != Connected || $disks != +(UpToDate|/) ]]; then
    echo "behind DRBD is $link with the disks $disks. Wait for a running resynchronisation. Otherwise repair the link," \
      "or the split brain that the kernel has logged, and run: drbdadm connect $name"
  fi
  node_check_drbd_settings "$name" "${drbdadm[@]}"
}

node_check_drbd_settings() { # RESOURCE DRBDADM...
  local active written
  active=$(drbdsetup show "$1")
  written=$("${@:2}" dump "$1" && "${@:2}" dump | sed -n '/^common /,/^}/p')
  # Without this policy, an isolated Primary acknowledges writes until it is fenced. The quorum of DRBD 9 does the same job.
  if [[ ! $active =~ [[:space:]]quorum[[:space:]]+(majority|all) ]] &&
    ! [[ $active =~ fencing[[:space:]]+resource-and-stonith && $written =~ fence-peer[[:space:]][^\;]*crm-fence-peer && $written == *crm-unfence-peer* ]]; then
    echo "problem DRBD has no fencing policy of its own, so it loses acknowledged writes when the network is cut. Give" \
      "$1 the policy 'fencing resource-and-stonith' and the handlers crm-fence-peer and crm-unfence-peer (docs/guide/nfs.md" \
      "has the lines), and run: drbdadm adjust $1"
  fi
  if [[ $active =~ protocol[[:space:]]+([AB]) ]]; then
    echo "warn DRBD uses protocol ${BASH_REMATCH[1]}, so a failover can lose acknowledged writes. Protocol C does not."
  fi
}

# The handler crm-fence-peer needs Pacemaker. Without it, DRBD would suspend all writes when its peer fails, and
# Keepalived's scripts could not promote it. The option belongs to the disk in DRBD 8, and to the network in DRBD 9.
node_release_drbd() {
  local name=${setting[drbd_resource]:-} drbdadm=(drbdadm -c "${setting[drbdconf]:-/etc/drbd.conf}")
  if [[ $("${drbdadm[@]}" dump 2>/dev/null) != *crm-fence-peer* ]]; then return 0; fi
  if [[ $(drbdsetup show "$name" 2>/dev/null) =~ fencing[[:space:]]+resource- ]] &&
    ! "${drbdadm[@]}" disk-options --fencing=dont-care "$name" 2>/dev/null &&
    ! "${drbdadm[@]}" net-options --fencing=dont-care "$name"; then
    echo "warn DRBD's fencing policy needs Pacemaker, and could not be turned off. Until you remove it and the handlers" \
      "from the configuration of $name and run drbdadm adjust $name, DRBD suspends all writes when its peer fails."
  else
    echo "warn DRBD's fencing policy needs Pacemaker, and is now off until the next boot or drbdadm adjust. Remove it" \
      "and the two handlers from the configuration of $name."
  fi
}
