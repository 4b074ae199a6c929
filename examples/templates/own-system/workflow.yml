# Builds the node, runs the kept failures, and searches for new ones.
name: touchstone
on: [push, pull_request]
jobs:
  test:
    runs-on: ubuntu-26.04
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: {node-version: 26}
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0 || true  # for the native simulator
      - run: npm ci
      - run: npx tsc
      - run: npx touchstone run failures --junit reports/failures.xml
      - run: npx touchstone explore system.yaml --seeds 100 --known failures --save-failures failures --junit reports/search.xml
        if: ${{ !cancelled() }}
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: touchstone, path: "reports\nfailures\nruns"}
