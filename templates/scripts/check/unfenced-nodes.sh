# Reports a lost node that the fencing devices have not switched off. Pacemaker starts nothing that may still run there.
add_hook cause_checks report_unfenced_nodes

report_unfenced_nodes() {
  local node
  # A node without quorum calls all other nodes unclean, but may not fence them.
  if [[ -z ${pacemaker[quorum]:-} ]]; then return 0; fi
  for node in $(crm_mon -1 --output-as=xml | node_read_xml '
    /<node name=/ && / online="false"/ && / unclean="true"/ { print value("name") }'); do
    rank=outage report_failed_check "$node is lost and not fenced, so its resources cannot move." \
      "Repair the fencing device. Pacemaker tries again by itself"
    offer_last_resort "To go on without the device, make sure that $node is switched off, or you can destroy data." \
      "Then run: stonith_admin --confirm $node"
  done
}
