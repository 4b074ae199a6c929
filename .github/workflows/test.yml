# Runs the README's commands. The merge gate, .ci/run, needs many other programs, and weekly.yml runs it.
name: Test
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  readme:
    runs-on: ubuntu-26.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: {node-version: 26, cache: npm}
      - uses: actions/setup-python@v7
        with: {python-version-file: .python-version}
      - name: Allow the native simulator's user namespaces
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm ci && npm start
      - name: Test, and skip the tests whose programs are missing
        run: |
          unset CI
          npm ci && npm test
      - run: npm run check
      - run: npm run tarball && bash .ci/smoke dist/touchstone-*.tgz
