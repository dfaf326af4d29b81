# A transient node attribute, which location rules use.

name=${OCF_RESKEY_name:-}

is_name() {
  case $1 in '' | *[!A-Za-z0-9_.-]*) return 1 ;; esac
}

need_name() {
  is_name "$name" || invalid "name must be made of letters, digits, '_', '.' and '-': $name"
}

set_attribute() { # VALUE
  attrd_updater -n "$name" -U "$1" -d 0 >/dev/null && return
  say "attrd_updater could not set $name to $1"
  return 1
}

clear_attribute() {
  attrd_updater -n "$name" -D -d 0 >/dev/null || say "attrd_updater could not delete $name"
}
