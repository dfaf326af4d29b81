#!/usr/bin/env bash
# Usage: npm run tool -- NAME [ARGUMENT…]
# Runs a measurement or a research tool. CONTRIBUTING.md describes each of them.
set -euo pipefail

run() { node --import ./build/register.mjs "$@"; }

name=${1:-}
shift || true
case $name in
  bench)
    node test/tools/bench/sizes.mjs
    node test/tools/bench/start-up.mjs
    node test/tools/bench/growth.mjs
    node test/tools/bench/reading.mjs
    run test/page/speed.ts
    run test/tools/bench/many-clusters.ts
    ;;
  cluster:down) run test/nodes/harness/main.ts down "$@" ;;
  cluster:exec) run test/nodes/harness/main.ts exec "$@" ;;
  cluster:prove) run test/nodes/prove/main.ts "$@" ;;
  cluster:up) run test/nodes/harness/main.ts up "$@" ;;
  compare:checker-file) run test/daemon/checker-file-main.ts "$@" ;;
  compare:daemon) run test/daemon/main.ts "$@" ;;
  faults) run test/tools/faults/main.ts "$@" ;;
  fuzz) run test/tools/fuzz/main.ts "$@" ;;
  gate) run test/nodes/gate/main.ts "$@" ;;
  in-kernel)
    run test/nodes/harness/main.ts image
    test/nodes/harness/in-kernel.sh npm run tool -- "$@"
    ;;
  in-root) test/tools/in-root.sh "$@" ;;
  mistakes) run test/tools/mistakes.ts "$@" ;;
  one-file) run test/tools/one-file.ts "$@" ;;
  prove:data) run test/nodes/data/main.ts "$@" ;;
  prove:machines) node build/build.mjs && run test/nodes/machines/main.ts "$@" ;;
  prove:nfs) run test/nodes/nfs/main.ts "$@" ;;
  prove:services) run test/nodes/services/main.ts "$@" ;;
  quiet-diffs) run test/tools/quiet-diffs.ts "$@" ;;
  releases) run test/tools/releases/main.ts "$@" ;;
  sabotage) run test/tools/sabotage/main.ts "$@" ;;
  shares) run test/tools/shares.ts "$@" ;;
  verify:fixtures) run test/verify/verify-fixtures.ts "$@" ;;
  test*) npm run "$name" -- "$@" ;; # in-kernel and in-root also run the tests.
  *)
    echo 'usage: npm run tool -- NAME [ARGUMENT…], with one of these names. CONTRIBUTING.md describes them.' >&2
    sed -n 's/^\(  [a-z:-]*\)).*/\1/p' "$0" >&2
    exit 2
    ;;
esac
