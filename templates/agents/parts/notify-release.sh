# This part makes the notify scripts of the old node start before notify_master of the new node.
#
# The scripts for BACKUP, FAULT and STOP run in the background after the VIPs are gone, so the stop of the resource group
# does not wait for them. The resource with the parameter `release` does. It runs on the same node as the group, and
# order constraints give this sequence at a move:
# 1. The group stops on the old node.
# 2. This resource stops there. Its stop ends only when the scripts have started.
# 3. This resource starts on the new node.
# 4. The member of the group that triggers notify_master starts there.
# The VIPs do not wait for steps 2 and 3.

# Takes a shared lock on descriptor 3 that stands for "a script has not started yet". The background process of a state
# change inherits the descriptor and passes it to each script's launcher, which closes it when it executes the script.
mark_scripts_as_pending() {
  exec 3>>"$shared_folder/pending"
  flock -s 3
}

# Waits for the scripts of all these notify clones at the same time, because a sync group can have many.
wait_for_scripts_of_old_node() { # CLONE ...
  for clone; do
    shared_folder=$notify_folders/$clone
    # If the group still runs here, this resource is only being restarted or disabled.
    if [ -f "$shared_folder/pending" ] && [ ! -f "$shared_folder/here" ]; then wait_for_scripts_of_clone & fi
  done
  wait
}

wait_for_scripts_of_clone() {
  # Pacemaker has stopped all that it is going to stop, so the scripts must not wait any longer for a VIP to leave.
  : >"$shared_folder/released"
  # The scripts of the previous state can delay the next ones by five seconds. The stop operation may take 20 seconds.
  flock -w 15 9 9>>"$shared_folder/pending" || log_to_pacemaker "the scripts of $clone have not started within 15 seconds"
  # A Keepalived that stops or enters FAULT sends priority 0, and its peer takes over after the skew time of up to one
  # second. Give the scripts the same head start, unless they end earlier. A preempting Keepalived gives none.
  case $(cat 2>/dev/null <"$shared_folder/announced") in
    STOP | FAULT) flock -w 1 9 9>>"$shared_folder/turn" || : ;;
  esac
}
