name: prepare
description: Prepares a Debian container for tests/run.

runs:
  using: composite
  steps:
    - run: git config --global --add safe.directory "$PWD"
      shell: bash
    # contrib/postgresql-get needs npm for PostgreSQL 19, and micromamba for the other versions.
    - run: apt-get install --yes --no-install-recommends npm
      shell: bash
    - uses: mamba-org/setup-micromamba@v2
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
    # If a download fails, the job fails here. tests/run would only skip the tests of that version.
    - run: contrib/postgresql-get 13 14 16 17 18 19
      shell: bash
