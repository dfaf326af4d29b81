#!/usr/bin/env bash
# Usage: write-files.sh DIRECTORY
# This script wrote 0.1.0-to-1.0.0.tar.zst. DIRECTORY has a built checkout of each commit below, named after the commit.
# Never write that archive again or edit its files, because it stands for what users have stored. A later format gets
# an archive of its own. To read it: tar -xf 0.1.0-to-1.0.0.tar.zst
set -euo pipefail
checkouts=$(realpath "$1")
archive=$(realpath "$(dirname "$0")")/0.1.0-to-1.0.0.tar.zst
# A login records absolute paths. So the script works in a private /srv, for which it needs root.
if [[ ${2:-} != inside ]]; then exec unshare --mount "$0" "$checkouts" inside; fi
mount -t tmpfs none /srv

kp2pcm() { node "$checkouts/$commit/dist/kp2pcm.cjs" "$@"; }

begin() { # COMMIT SITE
  commit=$1
  mkdir -p "/srv/stored/$1/$2"
  cd "/srv/stored/$1/$2"
}

print_configuration() { # NODE COMMAND-OF-THE-CHECK
  cat <<END
global_defs {
    router_id $1
}
vrrp_script chk_web {
    script "$2"
    interval 2
    weight -20
}
vrrp_instance VI_WEB {
    state BACKUP
    interface eth0
    virtual_router_id 51
    priority $((200 - 50 * ${1#lb}))
    authentication {
        auth_type PASS
        auth_pass Example1
    }
    virtual_ipaddress {
        192.0.2.50/24
        192.0.2.51/24
    }
    virtual_ipaddress_excluded {
        2001:db8:77::50/64
    }
    track_script {
        chk_web
    }
}
END
}

write_pair() { for node in lb1 lb2; do print_configuration $node "${1:-/usr/bin/true}" >$node.conf; done; } # [COMMAND]

write_hosts() { # DIRECTORY BODY-OF-THE-CHECK
  for node in lb1 lb2; do
    print_configuration $node /etc/keepalived/check.sh | install -D -m 644 /dev/stdin "$1/$node/etc/keepalived/keepalived.conf"
    printf '#!/bin/sh\n%s\n' "$2" | install -m 755 /dev/stdin "$1/$node/etc/keepalived/check.sh"
  done
}

# Stands in for ssh. A host is a set of namespaces without a route to anywhere.
cat >/srv/ssh <<'END'
host=${1#*@}; shift
exec unshare --mount --uts --net --pid --fork --mount-proc bash --norc -c '
  mount -r --bind "/srv/hosts/$0/etc/keepalived" /etc/keepalived
  for directory in /run /etc/cron.*/ /{etc,lib}/systemd/system; do mount -t tmpfs none $directory; done
  hostname "$0"; ip link add eth0 type veth; ip address add "192.0.2.${0: -1}/24" dev eth0
  "$@"' "$host" "$@"
END
export KP_SSH='bash /srv/ssh' XDG_STATE_HOME=state
write_hosts /srv/hosts 'killall -0 haproxy'

begin 18ea868 pair && write_pair
echo 'cluster: { name: web }' >kp2pcm.yaml
kp2pcm -o out --diagnostics json lb1.conf lb2.conf 2>diagnostics.json
kp2pcm --emit config lb1.conf lb2.conf >config.json

begin 0ff15ca pair && write_pair
kp2pcm -o out lb1.conf lb2.conf
kp2pcm verify --format json lb1.conf lb2.conf >verify.json

begin e812bd71 plain && write_pair
kp2pcm --plain -o out lb1.conf lb2.conf
kp2pcm survey --format json lb1.conf lb2.conf >survey.json

begin 765ec911 stopping-check && write_hosts . 'pidof nginx || systemctl disable --now keepalived'
kp2pcm -o out lb1/etc/keepalived/keepalived.conf lb2/etc/keepalived/keepalived.conf

begin 085739e1 collected
kp2pcm collect lb1 lb2
kp2pcm --manage-services -o out lb1/ lb2/

begin 93634f6b masked
kp2pcm collect --mask-secrets root@lb1 root@lb2
kp2pcm -o out lb1/ lb2/

begin cf3738d1 settings && write_pair
cat >kp2pcm.yaml <<'END'
cluster:
  name: web
  token: 3s
  quorum-device: witness
nodes:
  lb1: { addresses: [192.0.2.1] }
  lb2: { addresses: [192.0.2.2] }
services:
  proxy:
    agent: systemd:haproxy
    clone: true
    needed-by: [VI_WEB]
  app:
    agent: systemd:app
    follows: VI_WEB
accepted:
END
kp2pcm check --diagnostics json --companion <(sed '$d' kp2pcm.yaml) lb1.conf lb2.conf 2>&1 >/dev/null | node -e '
  for (const { code, severity, summary } of JSON.parse(fs.readFileSync(0)).diagnostics)
    if (severity === "warning") console.log(`  - { message: ${code}, about: ${JSON.stringify(summary)}, reason: Reviewed. }`)
' >>kp2pcm.yaml
kp2pcm --fail-on warning -o out lb1.conf lb2.conf

begin 5d759954 pair && write_pair
kp2pcm -o out lb1.conf lb2.conf

for options in '' --plain '--addresses list' '--agents fast --addresses single'; do
  site=${options##*[ -]}
  begin 1a667cee "${site:-pair}" && write_pair
  # shellcheck disable=SC2086 # one word for each option
  kp2pcm $options -o out lb1.conf lb2.conf
done

# The scripts of all releases are alike. With a window over the whole archive, their common text is stored only once.
tar -C /srv/stored --sort=name --mtime=@0 --numeric-owner -cf - . | zstd --ultra -22 --long=24 -fo "$archive"
