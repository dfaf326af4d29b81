#!/usr/bin/env bash
# Usage: unpack-packages.sh FOLDER "PACKAGE..."
# Unpacks packages of the host's release without installing them. The work is complete when FOLDER exists.
set -euo pipefail

read -ra packages <<<"$2"
rm -rf "$1.new"
mkdir "$1.new"
cd "$1.new"
download() { apt-get -q -o APT::Sandbox::User=root download "${packages[@]}"; }
download || { apt-get -q update && download; }
for file in *.deb; do dpkg -x "$file" .; done
mv "$1.new" "$1"
