#!/bin/sh
# Unpacks the keepalived package of another Debian or Ubuntu release into DIR.
# Use the result with `npm run tool -- compare:daemon --root DIR`. Nothing is installed on this machine.
# The script needs root, mmdebstrap and the keyring of the distribution.
# Usage: fetch-release.sh SUITE DIR [MIRROR [KEYRING]]
# Keepalived versions in Debian: bullseye 2.1.5, trixie 2.3.3.
# Keepalived versions in Ubuntu: xenial 1.2.19, bionic 1.3.9, focal 2.0.19, jammy 2.2.4, noble 2.2.8.
set -eu
suite=${1:?SUITE} folder=${2:?DIR}
mirror=${3:-http://deb.debian.org/debian}
keyring=${4:-/usr/share/keyrings/debian-archive-keyring.gpg}
components=main
case $mirror in */ubuntu) components=main,universe ;; esac
set -- --variant=extract --include=keepalived --components="$components" --keyring="$keyring"
case $suite in
xenial | bionic) ;;
*) set -- "$@" --hook-dir=/usr/share/mmdebstrap/hooks/merged-usr ;;
esac
mmdebstrap "$@" "$suite" "$folder" "$mirror"
