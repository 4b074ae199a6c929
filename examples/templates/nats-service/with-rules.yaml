# yaml-language-server: $schema=node_modules/touchstone/specs/system.schema.json
# The same service as a bank, with an adapter and six built-in checks, which a search needs.
name: ledger
description: two instances of a NATS service keep accounts in JetStream KV
extends: bank # Clients transfer money, and read one balance or all.
adapter: ./test/adapter.ts
tolerates: {crashes: true, loss: true}
members:
  count: 2
  env: {INSTANCE: "{name}", OPENING_BALANCES: "{config.balances}"}
  # Each run then tests the current sources, and a bundle starts fastest. With cd, it is the same in every checkout.
  install: cd {folder}/src && esbuild service.ts --bundle --platform=node --outfile={dir}/main.cjs
  command: node main.cjs
  groups:
    broker: {use: nats}
  requires: {esbuild: npm install}
  path: [node_modules/.bin]
events: [locked, unlocked, notified] # what src/trace.ts reports
mutualExclusion: {enter: locked, leave: unlocked}
delivery: {order: causal, subjects: [ledger.posted], deliver: notified, id: [tx]}
checks: [default, causal-order, read-your-writes, snapshot-consistency, mutual-exclusion, serializability, money-conservation]
