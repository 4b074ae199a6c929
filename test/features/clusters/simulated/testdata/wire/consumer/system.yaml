name: jetstream-orders
adapter: ./adapter.mjs
config: {bug: none} # or early-ack or repeat
operations:
  order: {args: {id: unique}}
  list: {readOnly: true, weight: 0}
finalRead: list
limits: {patience: 10s}
checks: [./rules.mjs]
tolerates: {crashes: true, loss: true, powerLoss: false}
members:
  count: 1
  command: node {folder}/worker.mjs {first broker:{address.client}} {config.bug}
  groups:
    broker: {ports: [client], command: "nats-server --addr {host} --port {port.client} --jetstream --store_dir {dir}"}
