# Runs the merge gate once for each slice, and thereby every test.
name: All slices
on:
  schedule:
    - cron: '17 3 * * 1'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      slices: ${{ steps.list.outputs.slices }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: |
          slices=$(awk '$1 ~ /^[0-9]+$/ { print $1 }' .ci/jobs.txt | sort --numeric-sort --unique | paste --serial --delimiters ,)
          echo "slices=[$slices]" >>"$GITHUB_OUTPUT"
  slice:
    needs: list
    runs-on: ubuntu-24.04
    # .ci/install names Debian's packages, and the tests need namespaces and FUSE.
    container:
      image: node:26-bookworm
      options: --privileged --init
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        slice: ${{ fromJSON(needs.list.outputs.slices) }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v6
        with: {go-version: '1.27', cache: false}
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: '25'}
      - uses: stCarolas/setup-maven@v5
        with: {maven-version: 3.10.3}
      - uses: dtolnay/rust-toolchain@v1
        with: {toolchain: '1.100'}
      - uses: mamba-org/setup-micromamba@v2
        with: {micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none}
      # Debian's Python is too old, and that of actions/setup-python is built for Ubuntu's C library.
      - run: |
          micromamba create --yes --quiet --prefix /opt/python --override-channels --channel conda-forge "python=$(cat .python-version)" pip
          echo /opt/python/bin >>"$GITHUB_PATH"
      - run: git config --global --add safe.directory '*'
      - run: .ci/run --slice ${{ matrix.slice }}
        env:
          # Each week, the campaigns get other seeds and cases.
          TOUCHSTONE_TEST_FIRST_SEED: ${{ github.run_number }}
