#!/usr/bin/env bash
# Usage: packages.sh FOLDER IMAGE
# Downloads ufw and firewalld with what IMAGE lacks for them, and cluster packages that the tests remove. Test nodes have no
# route to a mirror. The download is complete when FOLDER exists.
set -euo pipefail

apt=(apt-get -q -y -o "Dir::State=$2/var/lib/apt" -o "Dir::State::status=$2/var/lib/dpkg/status" -o Dir::Cache::pkgcache=
  -o Dir::Cache::srcpkgcache= -o "Dir::Etc::sourcelist=$2/etc/apt/sources.list" -o Dir::Etc::sourceparts=-
  -o Debug::NoLocking=1 -o APT::Sandbox::User=root)
rm -rf "$1.new"
for name in ufw firewalld; do
  mkdir -p "$1.new/$name/partial"
  "${apt[@]}" -o "Dir::Cache::archives=$1.new/$name" --download-only --no-install-recommends install "$name"
done
(cd "$1.new" && "${apt[@]}" download corosync-qdevice corosync-qnetd pacemaker-resource-agents)
mv "$1.new" "$1"
