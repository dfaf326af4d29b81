# This part finds faults whose obvious remedy does not work.

# A stop of Keepalived is not enough: clients would keep sending to this node, and its notify scripts have run for
# Keepalived's states. After the restart, the VIPs are announced again, and the scripts get the node's true state.
advise_on_running_keepalived() { # NODE UNIT [COMMAND, which must follow the stop]
  echo "Keepalived runs on $1. The repair moves that node's resources." \
    "Run there: systemctl disable --now $2; ${3:+$3; }systemctl restart pacemaker"
}

# Pacemaker exits if the node that leads the cluster has a newer feature set, and does so at each further start.
# Prints nothing and fails unless that has happened to the installed release since the boot.
node_describe_lockout() { # NODE
  local features
  features=$(pacemakerd --features 2>/dev/null | grep -oP 'Supporting v\K[0-9.]+') || return
  journalctl --quiet --boot --unit pacemaker.service --priority err 2>/dev/null |
    grep -F "Local feature set ($features) is incompatible" >/dev/null || return
  echo "$1 cannot rejoin, because another node has a newer Pacemaker. Upgrade $1 now, and reboot it." \
    "Keep the upgraded nodes running"
}

# After one failed write, as on a full disk, Pacemaker keeps the CIB only in memory. SIGPIPE turns the writes on again,
# and a changed property causes one. Each change raises the epoch, and reaches a healthy disk a moment later.
node_describe_unsaved_cib() {
  local current saved program='/<cib / { print value("epoch") }'
  current=$(cibadmin --query 2>/dev/null | node_read_xml "$program") || return 0
  for _ in {1..10}; do
    saved=$(node_read_xml "$program" /var/lib/pacemaker/cib/cib.xml 2>/dev/null) || saved=0
    if ((saved >= current)); then return 0; fi
    sleep 0.3
  done
  echo "Pacemaker no longer saves the CIB. When the disk has room, run there: pkill -PIPE -x pacemaker-based;" \
    "crm_attribute -n last-lrm-refresh -v \$(date +%s)"
}
