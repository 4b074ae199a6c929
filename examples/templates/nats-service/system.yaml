# yaml-language-server: $schema=node_modules/touchstone/specs/system.schema.json
name: ledger
operations:
  transfer: {nats: ledger.transfer, args: {tx: tx, from: {oneOf: [ann, bob]}, to: {const: cy}, amount: {int: [1, 5]}}}
limits: {patience: 10s} # how long an announcement may lag
tolerates: {crashes: true, loss: true}
members:
  count: 2
  env: {INSTANCE: "{name}", OPENING_BALANCES: '{"ann": 100, "bob": 100, "cy": 0}'}
  install: cd {folder}/src && esbuild service.ts --bundle --platform=node --outfile={dir}/main.cjs
  command: node main.cjs
  groups:
    broker: {use: nats} # sets NATS_URL and NATS_TOKEN
  requires: {esbuild: npm install}
  path: [node_modules/.bin]
events: [locked, unlocked, notified] # what src/trace.ts reports for with-rules.yaml. Your service needs none
