name: secrets
adapter: adapter.mjs
operations: {say: {args: {word: {const: leak}}}}
checks: [invariants, ./rules.mjs]
tolerates: {loss: true, crashes: true}
members:
  count: 1
  ports: [tcp]
  command: python3 {folder}/server.py {port.tcp}
  inheritEnv: [PAY_TOKEN, DATABASE_URL, SECRET_KEY_BASE, CALLER_TOKEN]
  env: {JWT_SECRET: made-up-own}
  prints:
    monotonic: '(?<key>offset) (?<value>\d+)'
    assert: {pattern: 'row missing in postgres', fields: {name: no row is missing, ok: false}}
