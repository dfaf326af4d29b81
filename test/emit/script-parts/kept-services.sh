#!/bin/bash
# Usage: kept-services.sh FOLDER usual|migrate. Run it in new namespaces.
# Starts the real Keepalived with FOLDER/whole.conf. Then stops it, either with a stub systemctl (`usual`) or as
# migrate.sh does (`migrate`). Finally starts Keepalived again with only its LVS checkers.
# Prints the IPVS commands that Keepalived sent to the kernel in each phase, and whether the VIP is present.
set -euo pipefail
folder=$1
export PATH=$folder/bin:$PATH IPVS_COMMANDS=$folder/commands
ip link set lo up
ip link add veth0 type veth peer name veth1
ip link set veth0 up
ip link set veth1 up
ip addr add 10.9.9.1/24 dev veth0
mount -t tmpfs none /run

part() {
  echo "$1: $(sort -n "$IPVS_COMMANDS" 2>/dev/null | tr '\n' ' ')"
  : >"$IPVS_COMMANDS"
}
holds() { ip -o addr show dev veth0 to 10.9.9.10 | grep -c . || true; }

LD_PRELOAD=$folder/recorder.so keepalived --dont-fork --log-console --no-syslog -f "$folder/whole.conf" >"$folder/log" 2>&1 &
echo $! >"$folder/main"
for _ in {1..300}; do
  if (($(holds) > 0)); then break; fi
  sleep 0.1
done
echo "address before: $(holds)"
part start

# Override grep so that every process seems to belong to keepalived.service. The test has no real systemd unit.
grep() { [[ ${2:-} == '/keepalived.service$' ]] || command grep "$@"; }
# The extracted functions run without the other parts of the script, so no hook has a function.
run_hook() { :; }
# shellcheck source=/dev/null
. "$folder/functions"
if [[ $2 == usual ]]; then
  systemctl stop keepalived.service
else
  export this_node=here
  seen="here address-of $(node_find_addresses 10.9.9.10)"
  printf 'go\ngo\n' | node_suspend_and_kill_keepalived keepalived.service 1 "$seen" 10.9.9.10
fi
echo "address after: $(holds)"
part stop

LD_PRELOAD=$folder/recorder.so keepalived --dont-fork --check --log-console --no-syslog -f "$folder/checker.conf" >>"$folder/log" 2>&1 &
# Wait until Keepalived has added the real server (IPVS command 5) and both sync daemons (IPVS command 9).
for _ in {1..300}; do
  if (($(grep -cx '[59]' "$IPVS_COMMANDS") >= 3)); then break; fi
  sleep 0.1
done
part checker
