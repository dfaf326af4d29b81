#!/usr/bin/env bash
# Usage: nfs.sh IMAGE
# Follows docs/guide/nfs.md on the virtual machines node1 and node2, which share a disk and fence each other by IPMI.
# node3 writes numbered files all the time, and reads them back in the end. main.ts provides the namespaces.
project=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../..")
# shellcheck source=test/nodes/machines/lab.sh
. "$project/test/nodes/machines/lab.sh"

vip=192.0.2.200
mount_export="mount -t nfs -o vers=4.2,hard $vip:/data/share /mnt"

kp2pcm() { XDG_STATE_HOME=$PWD/state node "$project/dist/kp2pcm.cjs" "$@"; }
serves() { on "$1" "ip address show | grep -qF $vip/; mountpoint -q /data"; } # NUMBER
tell_writer() { on 3 "echo $1 >commands"; }

start_keepalived() {
  local number example=$project/fixtures/companion/nfs-three-nodes
  for number in 1 2; do
    tar -C "$example/node$number" --owner=0 --group=0 -c etc/exports etc/keepalived | on "$number" 'tar -x -C /'
    sed 's,/dev/sdb1,/dev/vdb,' "$example/node$number/etc/fstab" | on "$number" 'cat >>/etc/fstab'
    # An emulated systemd does not answer for many seconds while it reloads its units.
    on "$number" "sed -i '/interval 2/a timeout 60' /etc/keepalived/keepalived.conf"
    on "$number" 'mkdir /data; systemctl -q enable --now nfs-server keepalived; sync'
    wait_until 120 serves 1
  done
  on 3 'cat >write_files.py' <"$project/test/nodes/nfs/write_files.py"
  on 3 "$mount_export; mkfifo commands; setsid -f python3 write_files.py write /mnt 2000 <>commands &>written"
  tell_writer lock
}

translate() {
  kp2pcm collect root@node1 root@node2
  kp2pcm init node1 node2 | sed -E '/^# (fencing|services):/,/^$/s/^# //' >kp2pcm.yaml
  kp2pcm node1 node2 -o migration
  on 1 'umask 077; echo ipmi-secret | tee ipmi-1 >ipmi-2'
  (umask 077 && echo cluster-secret >password)
}

migrate() { kp2pcm run migration/migrate.sh --yes --password-file password; }

# Locks do not survive this restart, as the manual says.
restart_server() {
  tell_writer unlock
  on 1 'pcs resource restart nfs-server'
  tell_writer lock
}

move() {
  on 1 'pcs node standby node1'
  wait_until 300 serves 2
  on 1 'pcs node unstandby node1; crm_resource --wait'
}

# The fencing switches the machine on again.
lose_power() {
  cut_power 2
  wait_until 300 serves 1
  on 1 'stonith_admin --history node2 | grep successful'
  wait_until 600 on 1 'crm_mon -1 | grep -F "Online: [ node1 node2 ]"'
  on 1 'crm_resource --wait'
}

check() { kp2pcm run migration/check.sh; }

roll_back() {
  kp2pcm run migration/rollback.sh --yes
  serves 1
  on 2 'systemctl -q is-active keepalived; ! mountpoint -q /data'
}

# The writer reports an error if a write has failed, or if it has lost its lock.
judge_writes() {
  local lines
  lines=$(on 3 'grep -c files written || true')
  tell_writer 0
  wait_until 400 on 3 "[ \$(grep -c files written) -gt $lines ]"
  on 3 'tail -n 1 written' | tee last-report
  grep -qF '"errors": 0,' last-report
}

# The new mount has an empty cache.
read_back() {
  local files damaged
  files=$(grep -oP '"files": \K\d+' last-report)
  damaged=$(on 3 "killall -w python3; umount /mnt; $mount_export; python3 write_files.py read /mnt $files")
  echo "Of $files acknowledged files, $damaged are missing or wrong."
  ((damaged == 0))
}

play() { # EVENT...
  local event began
  for event; do
    began=$SECONDS
    "$event"
    echo "== $event has taken $((SECONDS - began)) s"
    judge_writes
  done
}

if [[ ${BASH_SOURCE[0]} == "$0" ]]; then
  set -euo pipefail
  start_machines "$1"
  play start_keepalived translate migrate restart_server move lose_power check roll_back
  read_back
fi
