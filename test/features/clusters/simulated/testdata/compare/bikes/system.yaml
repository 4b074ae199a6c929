name: bikes
config: {bug: none}
operations:
  top-up: {http: POST /top-up, args: {key: tx, rider: {oneOf: [ida, joe]}, amount: {int: [1, 9]}}}
  rent: {http: POST /rent, args: {key: tx, rider: {oneOf: [ida, joe]}, bike: {const: red}}}
requests: {retries: 1}
tolerates: {crashes: true, loss: true}
limits: {patience: 5s}
members:
  ports: [http]
  inheritEnv: []
  env: {PORT: "{port.http}", NAME: "{name}", BUG: "{config.bug}"}
  command: exec node {folder}/app.cjs
  groups:
    db: {use: postgres, schema: ./schema.sql}
    broker: {use: nats}
compare: {ignore: [request_log, outbox.attempts]}
