name: tests

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  tests:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: debian:12
      # The lab creates namespaces and mounts. Its overlays in /var/tmp cannot
      # be stored on the container's own overlay.
      options: --privileged --init
      volumes:
        - /var/tmp
    steps:
      - run: apt-get update && apt-get install --yes ca-certificates git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade tests build earlier releases
      - uses: ./.github/actions/prepare
      - run: tests/run

  # A job may last six hours, so each job takes every twelfth test of tests/cluster/LONG.
  long:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]
    container:
      image: debian:12
      options: --privileged --init
      volumes:
        - /var/tmp
    steps:
      - run: apt-get update && apt-get install --yes ca-certificates git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      # Tests that run side by side cannot call apt-get at the same time.
      - run: >-
          contrib/packages-install contrib/packages-shells contrib/packages-policies contrib/ansible/packages
          contrib/lab/packages-systemd contrib/lab/packages-paf contrib/lab/packages-drivers
          contrib/lab/packages-backups contrib/lab/packages-pgbouncer contrib/lab/packages-patroni
      - run: grep -v '^#' tests/cluster/LONG | sed -n '${{ matrix.part }}~${{ strategy.job-total }}p' | xargs tests/run long
