name: nats-py
description: two replicas of a service on the NATS client nats-py
adapter: ../../../../examples/libraries/adapter.mjs
config: {batch: 5, pendingSize: 2097152, flushTimeout: 0, ping: 3, cancel: false, allEndings: false}
vary: {batch: [1, 5], pendingSize: [2048, 2097152], flushTimeout: [0, 1], ping: [3, 10], cancel: [false, false, true], allEndings: [false, false, false, false, false, false, false, true]}
x-limit: &limit {oneOf: [0, 0, 0, 1, 5, 50]} # with `cancel`, the request is cancelled after so many ms
operations:
  request: {weight: 2, args: {id: unique, old: boolean, work: {oneOf: [0, 0, 10, 150]}, timeout: {oneOf: [100, 1000]}, limit: *limit}}
  notify: {args: {size: {oneOf: [1, 3000]}, flush: boolean, limit: *limit}}
  append: {weight: 3, args: {id: unique, limit: *limit}}
  put: {args: {id: unique, key: {oneOf: [a, b]}}}
  listen: {args: {style: {oneOf: [callback, iterator, next_msg]}, ending: {oneOf: [drain, limit, max_msgs]}}}
  audit: {readOnly: true, weight: 0}
errors: {13: unknown} # harness.py reports an unexpected exception as a false invariant
finalRead: audit
checks: [./rules.mjs, {invariants: {optional: true}}]
tolerates: {crashes: true, loss: true, powerLoss: false}
limits: {patience: 60s}
members:
  count: 2
  ports: [client]
  env:
    NAME: "{name}"
    PORT: "{port.client}"
    SETTINGS: "[{config.batch}, {config.pendingSize}, {config.flushTimeout}, {config.ping}, {config.cancel}, {config.allEndings}]"
  command: PYTHONPATH={folder}/.. exec {folder}/.venv/bin/python {folder}/service.py
  stopSignal: SIGTERM
  stopTimeout: 30s
  timeout: 60s
  groups:
    broker: {use: nats}
