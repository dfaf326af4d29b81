#!/usr/bin/env bash
# Runs `kp2pcm verify` against the Pacemaker of several Debian releases, each in a chroot that debootstrap creates:
#   on-debian.sh [RELEASE…] [-- FIXTURE|FOLDER…]
# The default releases are bullseye, bookworm and trixie. The arguments after -- and the variable SCENARIOS are passed to
# npm run tool -- verify:fixtures. Verifying all fixtures on all releases takes more than an hour.
# The script needs root, debootstrap and a mirror (MIRROR, default: http://deb.debian.org/debian). The chroots are kept
# in ROOTS (default: /var/tmp/kp2pcm-roots) and reused. kp2pcm runs on the host, and Pacemaker's programs in the chroot.
set -euo pipefail
cd "$(dirname "$0")/../.."

ROOTS=${ROOTS:-/var/tmp/kp2pcm-roots}
MIRROR=${MIRROR:-http://deb.debian.org/debian}
releases=()
while (($# > 0)) && [[ $1 != -- ]]; do
  releases+=("$1")
  shift
done
if (($# > 0)); then shift; fi
if ((${#releases[@]} == 0)); then releases=(bullseye bookworm trixie); fi

make_root() { # RELEASE
  local root=$ROOTS/$1
  if [[ -e $root/usr/sbin/crm_simulate ]]; then return 0; fi
  debootstrap --variant=minbase "$1" "$root" "$MIRROR"
  printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
  chmod +x "$root/usr/sbin/policy-rc.d"
  chroot "$root" apt-get update -q
  DEBIAN_FRONTEND=noninteractive chroot "$root" apt-get install -q -y --no-install-recommends pacemaker-cli-utils
}

# Creates wrappers for crm_simulate and crm_verify that run them in the chroot. The directory for temporary files is
# mounted at the same path inside the chroot.
make_stubs() { # RELEASE FOLDER
  local name
  mkdir -p "$2/bin" "$ROOTS/$1$2/files"
  for name in crm_simulate crm_verify; do
    printf '#!/bin/sh\nexec chroot %q %s "$@"\n' "$ROOTS/$1" "$name" >"$2/bin/$name"
    chmod +x "$2/bin/$name"
  done
  mkdir -p "$2/files"
  mount --bind "$2/files" "$ROOTS/$1$2/files"
}

# Removes the temporary directory of the current release. This also runs if the script is interrupted.
clean_up() {
  if [[ -z $folder ]]; then return 0; fi
  umount "$ROOTS/$release$folder/files"
  rm -rf "$folder" "${ROOTS:?}/$release$folder"
  folder=
}
folder=
trap clean_up EXIT

status=0
for release in "${releases[@]}"; do
  make_root "$release"
  folder=$(mktemp -d /tmp/kp2pcm-debian.XXXXXX)
  make_stubs "$release" "$folder"
  echo "=== $release"
  PATH=$folder/bin:$PATH TMPDIR=$folder/files npm run tool -- verify:fixtures "$@" || status=1
  clean_up
done
exit "$status"
