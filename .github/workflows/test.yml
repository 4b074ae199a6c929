# Runs the merge gate.
name: Test
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  ci:
    runs-on: ubuntu-26.04
    # .ci/install names Debian's packages, and the tests need namespaces and FUSE.
    container:
      image: node:26-bookworm
      options: --privileged --init
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with: {go-version: '1.27', cache: false}
      - uses: mamba-org/setup-micromamba@v2
        with: {micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none}
      # Debian's toolchains are too old.
      - run: |
          micromamba create --yes --quiet --prefix /opt/toolchains --override-channels --channel conda-forge \
            "python=$(cat .python-version)" pip gcc=16 gxx=16 openjdk=25 maven=3.10 rust=1.100
          # The links use Debian's libraries, and not those that come with this compiler.
          for name in cc gcc g++; do
            printf '#!/bin/sh\nexec /opt/toolchains/bin/%s --sysroot=/ "$@"\n' "$name" >"/usr/local/bin/$name"
            chmod +x "/usr/local/bin/$name"
          done
          printf '%s\n' /opt/toolchains/bin /usr/local/bin >>"$GITHUB_PATH"
      - run: git config --global --add safe.directory '*'
      - run: .ci/run
