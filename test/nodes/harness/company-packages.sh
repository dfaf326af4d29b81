#!/usr/bin/env bash
# Usage: company-packages.sh FOLDER IMAGE
# Downloads sudo and the cluster packages in the versions that IMAGE knows. Test nodes have no route to a mirror, so
# they install these files. The download is complete when FOLDER exists.
set -euo pipefail

rm -rf "$1.new"
mkdir "$1.new"
cd "$1.new"
apt-get -q -o "Dir::State=$2/var/lib/apt" -o "Dir::State::status=$2/var/lib/dpkg/status" -o Dir::Cache::pkgcache= \
  -o Dir::Cache::srcpkgcache= -o "Dir::Etc::sourcelist=$2/etc/apt/sources.list" -o Dir::Etc::sourceparts=- \
  download sudo pacemaker pacemaker-cli-utils corosync pcs resource-agents corosync-qnetd pacemaker-common
mv "$1.new" "$1"
