#!/usr/bin/env bash
# Usage: rhel-programs.sh FOLDER
# Installs bash and findutils in the releases of RHEL 8, and its other basic programs in the nearest releases that
# conda-forge has. RHEL 8 has coreutils 8.30, sed 4.5, gawk 4.2 and tar 1.30. FOLDER/programs gets a link to each program.
# The installation is complete when FOLDER exists, and works at any path.
set -euo pipefail

packages=(bash=4.4 findutils=4.6.0 coreutils=8.31 sed=4.4 gawk=5.0.1 tar=1.32)
rm -rf "$1.new"
micromamba create --quiet --yes --prefix "$1.new" --override-channels --channel conda-forge "${packages[@]}"
mkdir "$1.new/programs"
for package in "${packages[@]}"; do
  grep -ohP '"\Kbin/[^"]+' "$1.new/conda-meta/${package/=/-}"*.json
done | sort -u | xargs -I{} ln -s ../{} "$1.new/programs/"
ln -sf bash "$1.new/programs/sh"
# RHEL takes kill and uptime from other packages.
rm -rf "$1.new"/{programs/{kill,uptime},include,share,lib/*.a}
mv "$1.new" "$1"
