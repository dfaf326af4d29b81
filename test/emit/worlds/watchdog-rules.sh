# shellcheck shell=bash disable=SC2154 # name and last are variables of stand_in
# Simulates sbd for the generated scripts, and records in the file `resets` what would have reset a node.

runs() { [[ -s $STUB_WORLD/on/$1-$2 ]]; } # NODE UNIT

stop_corosync() { # NODE
  local node
  : >"$STUB_WORLD/on/$1-sbd"
  # This is stricter than sbd: no Corosync may stop while sbd still watches Pacemaker on any other node.
  for node in $ALL_NODES; do
    if runs "$node" sbd && runs "$node" pacemaker; then echo "$node loses quorum" >>"$STUB_WORLD/resets"; fi
  done
}

simulate_sbd() { # ARGUMENT...
  local node
  case "${CIB_file:+file }$name $*" in
    'pcs stonith sbd enable '*)
      for node in $ALL_NODES; do
        echo yes >"$STUB_WORLD/boot/$node-sbd"
        printf '%s\n' "$@" >"$STUB_WORLD/etc/$node/default/sbd"
      done
      ;;
    'pcs cluster start --all')
      for node in $ALL_NODES; do
        if [[ ! -s $STUB_WORLD/boot/$node-sbd ]]; then continue; fi
        echo yes >"$STUB_WORLD/on/$node-sbd"
        if [[ $(<"$STUB_WORLD/etc/$node/default/sbd") == 'as installed' ]]; then
          echo "sbd starts on $node with the wrong timeouts" >>"$STUB_WORLD/resets"
        fi
      done
      ;;
    'systemctl stop pacemaker.service')
      if is_listed hanging "$STUB_NODE"; then exit 1; fi
      if runs "$STUB_NODE" sbd && ! is_listed "etc/$STUB_NODE/default/sbd" SBD_SYNC_RESOURCE_STARTUP=yes; then
        echo "sbd takes the stop of Pacemaker on $STUB_NODE for a crash" >>"$STUB_WORLD/resets"
      fi
      ;;
    'systemctl stop corosync.service' | 'pcs cluster destroy') stop_corosync "$STUB_NODE" ;;
    'pcs cluster stop --all')
      for node in $ALL_NODES; do is_listed hanging "$node" || : >"$STUB_WORLD/on/$node-pacemaker"; done
      for node in $ALL_NODES; do is_listed hanging "$node" || stop_corosync "$node"; done
      ;;
    'systemctl is-enabled --quiet sbd.service') if [[ ! -s $STUB_WORLD/boot/$STUB_NODE-sbd ]]; then exit 1; fi ;;
    'cibadmin --replace '*)
      echo 16 >"$STUB_WORLD/stonith-watchdog-timeout"
      for node in $ALL_NODES; do
        runs "$node" sbd || echo "Pacemaker shuts down on $node without sbd" >>"$STUB_WORLD/resets"
      done
      ;;
    'pcs resource op defaults set create '*) echo '<meta_attributes id="kp-block-failed-stop">' >"$STUB_WORLD/op-defaults" ;;
    'cibadmin --query --scope op_defaults') answer op-defaults ;;
    'cibadmin --delete-all '*kp-block-failed-stop*) : >"$STUB_WORLD/op-defaults" ;;
    'crm_attribute '*' maintenance-mode --update false' | 'cibadmin --patch '*)
      if [[ -s $STUB_WORLD/primitives && ! -s $STUB_WORLD/op-defaults ]]; then
        echo "a failed stop would be fenced after: $name $*" >>"$STUB_WORLD/resets"
      fi
      ;;
  esac
}
