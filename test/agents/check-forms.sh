#!/bin/bash
# Runs the forms in the current directory, and prints `RUNNER alive|dead FORM RESULT` for each run.
# check-forms.real.test.ts starts this script in new namespaces, so the forms see no other processes or ports.
# shellcheck disable=SC1090,SC1091,SC2154 # the test writes the sourced files
(($$ == 1)) || exit 1
. ./preflight.sh
export PATH=$PWD/bin:/usr/sbin:/usr/bin:/sbin:/bin

run_keepalived() { # alive|dead
  local daemon
  env -C / keepalived -nlP -f "$PWD/$1.conf" -p "$PWD/$1.pid" -r "$PWD/$1.vrrp" &>"$1.log" &
  daemon=$!
  until [[ -s $1.results && $(wc -l <"$1.results") == $(wc -w <"$1.forms") ]]; do
    sleep 0.2
    kill -0 "$daemon" || exit
    sed -nE 's/.*VRRP_Script\(app(..)x\) succeeded.*/\1 0/p; s/.*VRRP_Script\(app(..)x\) (failed|timed_out).*/\1 1/p
      s/.*Disabling track script app(..)x.*/\1 absent/p' "$1.log" >"$1.results"
  done
  kill "$daemon"
  sed "s/^/keepalived $1 /" "$1.results"
}

run_form() { # RUNNER alive|dead FORM
  . "./$3/parameters"
  local account=("$OCF_RESKEY_user" "$OCF_RESKEY_group")
  if [[ $1 != preflight ]]; then
    export HA_RSCTMP=$PWD/$3/$1-$2
    "$PWD/bin/$1" start
    flock 9 9<"$(echo "$HA_RSCTMP"/*.lock)"
    cat "$HA_RSCTMP/sent"
  elif [[ -n $(node_check_script_security "${account[@]}" "${OCF_RESKEY_command%% *}") ]]; then
    echo absent
  else
    node_run_script_once "$OCF_RESKEY_command" "${account[@]}" "$OCF_RESKEY_timeout" '' ''
    echo "$(($? != 0))"
  fi
}

run_all() { # alive|dead
  run_keepalived "$1"
  for runner in track-script preflight; do
    (
      for form in $(<"$1.forms"); do
        if [[ -e $form/slow ]]; then report "$runner" "$1" "$form" & else report "$runner" "$1" "$form"; fi
      done
      wait
    )
  done
}

report() { echo "$* $(run_form "$@")"; }

ip link set lo up
ip link add eth0 up type veth peer name eth1
ip link set eth1 up
ip address add 192.0.2.1/24 dev eth0
python3 -m http.server --bind 127.0.0.1 8080 &>/dev/null &
services=("$!")
for form in $(<alive.forms); do (cd "$form" && . ./setup) || exit; done
for form in $(<dead.forms); do
  ln -s /usr/bin/sleep "$form/app${form}x"
  { flock 9 && { "$PWD/$form/app${form}x" 900 & } } 9>"$form/lock"
  services+=("$!")
  echo "$!" >"$form/pid"
done
until curl -so /dev/null http://127.0.0.1:8080/; do sleep 0.2; done
run_all alive
kill "${services[@]}"
wait "${services[@]}"
run_all dead
