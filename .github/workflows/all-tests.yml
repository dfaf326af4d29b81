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
        group: [inputs, mistakes, sabotage, live, data, kernel]
    container:
      image: node:20-bookworm
      # The memory of a user-mode kernel is a file in /dev/shm.
      options: --privileged --tmpfs /dev/shm:exec,size=8g
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v4
        with:
          # Some tests build an earlier release.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/install && npm ci
      - if: matrix.group == 'kernel'
        run: apt-get install -q -y --no-install-recommends user-mode-linux kmod
      - run: npm run test:all -- ${{ matrix.group }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: results-${{ matrix.group }}
          path: test-results
