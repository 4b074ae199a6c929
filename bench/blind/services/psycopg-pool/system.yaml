name: psycopg-pool
description: a service on the four connection pools of psycopg-pool
adapter: ../../../../examples/libraries/adapter.mjs
config: {threads: false, minSize: 2, maxWaiting: 0, lifetime: 3600, reconnectTimeout: 300, checkEvery: 0, reset: true, cancel: false, manage: true}
vary:
  threads: [false, true]
  minSize: [-1, 0, 1, 2, 3] # -1 selects the null pool
  maxWaiting: [0, 0, 4]
  lifetime: [4, 3600]
  reconnectTimeout: [3, 300]
  checkEvery: [0, 2]
  reset: [false, true]
  cancel: [false, true] # requests to an asynchronous pool have deadlines
  manage: [false, false, true] # the pool is resized and replaced
operations:
  insert:
    weight: 20
    args:
      id: unique
      work: {oneOf: [0, 0, 20, 200]}
      timeout: {oneOf: [20, 500, 1000]}
      limit: {oneOf: [0, 0, 0, 5, 20, 100]}
      ending: {oneOf: [commit, commit, commit, commit, raise, close]}
  resize: {args: {size: {int: [1, 4]}}}
  reopen: {weight: 0.3}
  audit: {readOnly: true, weight: 0}
errors: {13: unknown} # harness.py reports an unexpected exception as a false invariant
finalRead: audit
checks: [./rules.mjs, {invariants: {optional: true}}]
tolerates: {crashes: true, loss: true}
limits: {patience: 90s}
members:
  ports: [client]
  env:
    PORT: "{port.client}"
    SETTINGS: "[{config.threads}, {config.minSize}, {config.maxWaiting}, {config.lifetime}, {config.reconnectTimeout}, {config.checkEvery}, {config.reset}, {config.cancel}, {config.manage}]"
  command: PYTHONPATH={folder}/.. exec {folder}/.venv/bin/python {folder}/service.py
  stopSignal: SIGTERM
  stopTimeout: 30s
  groups:
    db: {use: postgres, schema: ./schema.sql}
