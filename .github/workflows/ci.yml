name: ci
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    # Debian as root: the tests ask its keepalived, pcs and Pacemaker.
    # Privileged: some tests boot machines, in namespaces of their own.
    container:
      image: node:26-bookworm
      options: --privileged
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      # The tests install the basic programs of RHEL 8 with it.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run
