# This part sets and deletes a transient node attribute, which location rules read. The resource parameter `name` gives
# the attribute's name.

name=${OCF_RESKEY_name:-}

is_valid_attribute_name() {
  case $1 in '' | *[!A-Za-z0-9_.-]*) return 1 ;; esac
}

require_valid_attribute_name() {
  is_valid_attribute_name "$name" || reject_configuration "name must be made of letters, digits, '_', '.' and '-': $name"
}

set_node_attribute() { # VALUE
  attrd_updater -n "$name" -U "$1" -d 0 >/dev/null && return
  log_to_pacemaker "attrd_updater could not set $name to $1"
  return 1
}

delete_node_attribute() {
  attrd_updater -n "$name" -D -d 0 >/dev/null || log_to_pacemaker "attrd_updater could not delete $name"
}
