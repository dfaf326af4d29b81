#!/usr/bin/env bash
# Usage: with-release.sh COMMIT COMMAND…
# Builds an earlier commit with its own dependencies, and runs a command with that checkout in KP2PCM_RELEASE.
set -euo pipefail
checkout=$(mktemp -d)
trap 'rm -rf "$checkout"' EXIT
git archive "$1" | tar -x -C "$checkout"
npm ci --prefix "$checkout" --ignore-scripts --silent
node "$checkout/build/build.mjs"
KP2PCM_RELEASE=$checkout "${@:2}"
