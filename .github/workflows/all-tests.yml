# Runs everything that .ci/run leaves out.
name: all tests
on:
  schedule:
    - cron: '17 2 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        # A job may take six hours, and the groups gate and live take longer than that.
        parts:
          - gate --shard 1/2
          - gate --shard 2/2
          - inputs
          - mistakes
          - sabotage
          - live --shard 1/3
          - live --shard 2/3
          - live --shard 3/3
          - data
          - kernel
    container:
      image: node:26-bookworm
      # The memory of a user-mode kernel is a file in /dev/shm.
      options: --privileged --tmpfs /dev/shm:exec,size=8g
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
        with:
          # Some tests build an earlier release.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$PWD"
      # The tests install the basic programs of RHEL 8 with it.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/install && npm ci
      - if: matrix.parts == 'kernel'
        run: apt-get install -q -y --no-install-recommends user-mode-linux kmod qemu-system-x86 python3-pyghmi
      # Without the committed results, every part runs again.
      - run: rm docs/design/test-results.md && npm run test:all -- ${{ matrix.parts }}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: results-${{ strategy.job-index }}
          path: |
            test-results
            docs/design/test-results.md
