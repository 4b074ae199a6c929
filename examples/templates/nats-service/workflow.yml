# Builds the service, runs its test, and searches for failures.
name: touchstone
on: [push, pull_request]
jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: {node-version: 24}
      - run: sudo apt-get update && sudo apt-get install -y nats-server
      # Partitions need user namespaces.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm ci
      - run: npx tsc --noEmit
      - run: npm test
      - run: npx touchstone explore system.yaml --for 2m --junit reports/search.xml
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: touchstone, path: "reports\nruns"}
