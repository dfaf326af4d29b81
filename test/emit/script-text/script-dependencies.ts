// A script must define every function that its parts name. script-wiring.test.ts allows only these exceptions.

/** A part reaches its call of such a function only if the first page of the script matches the pattern. */
export const conditionalCalls: Readonly<Record<string, RegExp>> = {
  check_virtual_interface: /^ +mark_vip_for_move_to_base_interface /m,
  collect_checks_to_try: /^ +needs_file /m,
  does_ipaddr2_have_nodad: / nodad=true/,
  is_check_script_refused: / script_security=/,
  is_sbd_left_to_administrator: / stonith-[a-z-]*timeout=/,
  node_release_drbd: / ocf:linbit:drbd /,
  node_verify_required_files_are_accessible: /^ +needs_file /m,
  queue_ipaddr2_creation: / create \S+ ocf:\S+IPaddr2 /,
  queue_nfs_server_creation: / ocf:heartbeat:nfsserver /,
  register_vip_list: / create \S+ ocf:kp2pcm:vip /,
  set_keepalived_route_protocol: / create \S+ ocf:\S+Route /,
  wait_for_failback: /^ +declare_preempt_delay /m,
};

/** A part that several scripts share names these functions only in code that the listed script never runs. */
export const unreachedCalls: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  'backup.sh': {
    keepalived: ['node_undo_temporary_network_changes'],
  },
  'rollback.sh': {
    checklist: [
      'add_vips_of_unreachable_nodes',
      'describe_missing_vip',
      'is_check_failure_expected',
      'report_failing_check',
    ],
  },
};
