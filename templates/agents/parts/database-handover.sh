# This part of the database wrappers prepares a demotion. Pacemaker announces it with a notification, and waits for the
# answer while the primary still has the VIP. So the work that is done here costs no downtime. If the configuration or
# a node attribute changes meanwhile, Pacemaker decides again, and may leave the primary alone.
#
# A wrapper defines `is_recovering`, and can override `prepare_shutdown`.

# A server that has recovered waits this many seconds for the user's checks to succeed again.
check_limit=20

# The constraints with which `pcs resource move` or `ban` leads the primary, or a group beside it, away from this node.
manual_moves="//rsc_location[@rsc='$id-clone' or @rsc=//rsc_colocation[@with-rsc='$id-clone']/@rsc]\
  [starts-with(@id,'cli-ban-') and (@node|.//@value)='$this_node'\
  or starts-with(@id,'cli-prefer-') and (@node|.//@value)!='$this_node']"

# Pacemaker would not pass a line break on unchanged, so each XPath expression is one line.
has_cib_element() { cibadmin --query --xpath "$1" >/dev/null 2>&1; } # XPATH

# A constraint whose lifetime has ended stays in the configuration, and must not count.
is_moved_by_hand() {
  has_cib_element "$manual_moves" || return 1
  crm_resource --clear --expired >/dev/null 2>&1
  has_cib_element "$manual_moves"
}

# True for a move by hand, a standby and a shutdown. Any other demotion follows a failure, and must not wait.
is_move_planned() {
  is_moved_by_hand || has_cib_element "//*[@uname='$this_node']//nvpair[@name='standby' or @name='shutdown']\
    [not(contains(' off false no n 0 ', concat(' ', @value, ' ')))]"
}

# The guard marks each replica as old that does not confirm the writes so far. Fails if no current replica remains.
confirm_replicas() {
  OCF_RESOURCE_INSTANCE=$id-guard OCF_RESKEY_resource=$id "${0%/*}/replica-guard" confirm-replicas
}

# Without its constraint, a move by hand does not happen. After a standby or shutdown, the cluster waits for this node.
cancel_move() { # [REASON]
  is_moved_by_hand || return 0
  logger -t kp2pcm -- "the move of $id is cancelled, because ${1:-no replica has confirmed all writes}"
  cibadmin --delete-all --force --xpath "$manual_moves"
}

prepare_shutdown() { :; }

# Fails if the scheduler still wants to stop or move something when the time is over.
wait_until_checks_succeed() {
  read_clock
  deadline=$((now + check_limit))
  while crm_simulate --run --live-check 2>/dev/null | grep -qE '\* (Demote|Move|Stop) '; do
    read_clock
    if [ "$now" -ge "$deadline" ]; then return 1; fi
    sleep 1
  done
}

prepare_demotion() {
  is_alive || return 0
  for node in $(list_attribute_values "$id-trouble" | grep -F "$no_failover" | cut -d ' ' -f 1); do
    case " ${OCF_RESKEY_CRM_meta_notify_promote_uname:-} " in *" $node "*) cancel_move "the agent fails on $node" ;; esac
  done
  if is_recovering; then
    if ! wait_for_answer; then
      # No replica can confirm the writes of this server. The file tells a demotion that the server has had its time.
      cancel_move
      touch "$state_file.waited"
      return 0
    fi
    if ! is_move_planned && wait_until_checks_succeed; then return 0; fi
  fi
  prepare_shutdown
  if is_move_planned; then confirm_replicas || cancel_move; fi
}

is_node_listed() { # NODES
  case " $1 " in *" $this_node "*) ;; *) return 1 ;; esac
}

# A wrapper defines `prepare_promotion` for the node that will take over, and `pass_on_notification`.
notify() {
  event=${OCF_RESKEY_CRM_meta_notify_type:-}-${OCF_RESKEY_CRM_meta_notify_operation:-}
  if [ "$event" != pre-demote ]; then
    pass_on_notification
  elif is_node_listed "${OCF_RESKEY_CRM_meta_notify_demote_uname:-}"; then
    prepare_demotion
  elif is_node_listed "${OCF_RESKEY_CRM_meta_notify_promote_uname:-}"; then
    prepare_promotion
  fi
  return 0
}
