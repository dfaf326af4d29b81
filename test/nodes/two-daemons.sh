#!/bin/sh
# Usage: two-daemons.sh FIRST.conf SECOND.conf SECONDS HOLDERS PATTERN
# Runs two Keepalived daemons that are connected by a veth pair. When both have started, they get SECONDS for their
# election. The script then waits up to a minute more, until HOLDERS daemons hold the VIP 192.0.2.10 and a log matches
# the regular expression PATTERN. Prints for each daemon whether it holds the VIP, followed by its log.
# Run this script as PID 1 in new namespaces, so that the daemons and interfaces disappear when it exits.
set -eu
mount -t tmpfs none /run
mkdir -p /run/netns
ip link add one type veth peer name two
for node in one two; do
  ip netns add "$node"
  ip link set "$node" netns "$node" name eth0
  ip -n "$node" link set eth0 up
done
ip -n one addr add 192.0.2.1/24 dev eth0
ip -n two addr add 192.0.2.2/24 dev eth0
start() {
  ip netns exec "$1" keepalived --vrrp --dont-fork --log-console --log-detail --no-syslog --use-file "$2" \
    --pid "/run/$1.pid" --vrrp_pid "/run/$1-vrrp.pid" >"/run/$1.log" 2>&1 &
}
start one "$1"
start two "$2"
holds() {
  ip -n "$1" -o addr show dev eth0 | grep -q 192.0.2.10/
}
holders() {
  for node in one two; do if holds "$node"; then echo "$node"; fi; done | wc -l
}
both_have_started() {
  grep -qs 'Entering [A-Z]* STATE' /run/one.log && grep -qs 'Entering [A-Z]* STATE' /run/two.log
}
has_expected_result() {
  [ "$(holders)" -eq "$1" ] && grep -qE "$2" /run/one.log /run/two.log
}
wait_until() {
  tries=0
  until "$@" || [ "$tries" -ge 60 ]; do
    sleep 1
    tries=$((tries + 1))
  done
}
wait_until both_have_started
sleep "$3"
wait_until has_expected_result "$4" "$5"
for node in one two; do
  if holds "$node"; then echo "$node holds it"; else echo "$node waits"; fi
  cat "/run/$node.log"
done
