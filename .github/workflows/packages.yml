name: packages

on:
  push:
    tags: ["*"]

permissions:
  contents: read

jobs:
  deb:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        include:
          - {name: debian-12, image: "debian:12"}
          - {name: debian-13, image: "debian:13"}
          - {name: ubuntu-24.04, image: "ubuntu:24.04"}
    container: ${{ matrix.image }}
    env:
      DEBIAN_FRONTEND: noninteractive
      DEB_BUILD_OPTIONS: nocheck noautodbgsym
    steps:
      - run: apt-get update && apt-get install --yes ca-certificates git
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$PWD"
      - run: contrib/package-debian
      - name: Install the packages from their apt repository
        run: |
          echo "deb [trusted=yes] file:$PWD/build/packages ./" >/etc/apt/sources.list.d/vouch.list
          apt-get update
          apt-get install --yes vouch libvouch-dev
          vouch --version
          /usr/lib/ocf/resource.d/vouch/postgresql meta-data >/dev/null
          test -e /usr/lib/*/vouch/postgresql/"$(ls /etc/postgresql)"/vouch.so
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.name }}
          path: build/packages

  rpm:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container: almalinux:9
    steps:
      - name: Enable the repositories, and a supported version of PostgreSQL
        run: |
          dnf install --assumeyes git rpm-build dnf-plugins-core
          dnf config-manager --set-enabled highavailability crb
          dnf module enable --assumeyes postgresql:16
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$PWD"
      # postgresql-server-devel needs postgresql-private-devel, which has libpq's headers and conflicts with libpq-devel.
      - run: dnf install --assumeyes postgresql-server-devel && dnf builddep --assumeyes contrib/vouch.spec
      - run: contrib/package-rpm --nocheck
      - name: Install the packages
        run: |
          dnf install --assumeyes build/packages/*.rpm
          vouch --version
          /usr/lib/ocf/resource.d/vouch/postgresql meta-data >/dev/null
          test -e /usr/lib64/vouch/postgresql/16/vouch.so
          test -x /usr/bin/pg_waldump
      - uses: actions/upload-artifact@v4
        with:
          name: almalinux-9
          path: build/packages
