# Runs the kept failures, and searches for new ones. Commit those that it uploads.
name: touchstone
on: [push, pull_request]
jobs:
  test:
    runs-on: ubuntu-26.04
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: {node-version: 26}
      - run: sudo apt-get update && sudo apt-get install -y postgresql nats-server
      # The simulator needs user namespaces.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm ci
      - run: npx tsc --noEmit
      - run: npx touchstone run failures --sim --junit reports/failures.xml
      - run: npx touchstone conform system.yaml --sim --save-failures failures --junit reports/conform.xml
        if: ${{ !cancelled() }}
      - run: npx touchstone explore with-rules.yaml --sim --for 5m --known failures --save-failures failures --junit reports/search.xml
        if: ${{ !cancelled() }}
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: touchstone, path: "reports\nfailures\nruns"}
