# Shows that the reference passes the suite and that every mutant fails it, searches new seeds, and packs the suite.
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
      - run: npm run generate
      - run: npx tsc
      - run: npx touchstone selftest system.yaml
      - run: npx touchstone explore system.yaml --seeds 100 --save-failures reports/failures --junit reports/search.xml
        if: ${{ !cancelled() }}
      - run: npm pack
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: touchstone, path: "reports\nruns\n*.tgz"}
