node_remove_own_address_files() { # UNIT-FILE FILE...
  if [[ -s $1 ]]; then systemctl stop "${1##*/}"; fi
  rm -f "$@"
  node_unpin_quorum_device
  # The links in /var/lib/corosync become files again.
  find /var/lib/corosync/ -lname '/run/corosync-ringid_*' -printf '%l\n%p\n' -delete 2>/dev/null | xargs -rn 2 cp 2>/dev/null || true
}
