name: arq
description: an API and two workers on the job queue arq
adapter: ../../../../examples/libraries/adapter.mjs
config: {maxJobs: 10, completionWait: 0, keepForever: false, socketTimeout: 0, abort: true, queue: "arq:queue"}
vary:
  maxJobs: [2, 10]
  completionWait: [0, 5]
  keepForever: [false, false, true]
  socketTimeout: [0, 5] # with 0, a worker lets arq create its connections
  abort: [false, true]
  queue: ["arq:queue", orders]
operations:
  enqueue:
    weight: 4
    args:
      id: {anyOf: [unique, {int: [-20, -1]}]}
      kind: {oneOf: [quick, quick, quick, quick, slow, slow, retry, hopeless, fail, hang]}
      defer: {oneOf: [0, 0, 0, 1, 4]}
      expires: {oneOf: [null, null, null, null, null, 6]}
  # These choose one of the latest jobs.
  status: {readOnly: true, weight: 3, args: {back: {anyOf: [{int: [0, 3]}, {int: [0, 20]}]}}}
  result: {readOnly: true, args: {back: {anyOf: [{int: [0, 3]}, {int: [0, 20]}]}, deadline: {oneOf: [0, 0, 5, 100]}}}
  abort: {weight: 0.6, args: {back: {anyOf: [{int: [0, 3]}, {int: [0, 20]}]}}}
  queued: {readOnly: true, weight: 0.2}
  audit: {readOnly: true, weight: 0}
errors: {13: unknown} # harness.py reports an unexpected exception as a false invariant
finalRead: audit
checks: [./rules.mjs, {invariants: {optional: true}}]
tolerates: {crashes: true, loss: true}
limits: {patience: 60s}
members:
  ports: [client]
  env: {PORT: "{port.client}", QUEUE: "{config.queue}", ABORT: "{config.abort}"}
  command: PYTHONPATH={folder}/.. exec {folder}/.venv/bin/python {folder}/service.py
  groups:
    cache: {use: redis, count: 2}
    worker:
      count: 2
      env:
        NAME: "{name}"
        QUEUE: "{config.queue}"
        SETTINGS: "[{config.maxJobs}, {config.completionWait}, {config.keepForever}, {config.socketTimeout}, {config.abort}]"
      command: PYTHONPATH={folder}/.. exec {folder}/.venv/bin/python {folder}/worker.py
      stopSignal: SIGTERM
