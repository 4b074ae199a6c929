name: orders
adapter: ./adapter.mjs
config: {bug: none} # or client or api: who repeats a request without its key
operations:
  add: {args: {element: unique}, weight: 3}
  read: {}
finalRead: [read]
checks: [set]
limits: {patience: 5s}
tolerates: {loss: true}
members:
  ports: [http]
  command: exec node {folder}/server.mjs {host} {port.http} {config.bug} {first db:{address.http}}
  groups:
    db:
      ports: [http]
      command: exec node {folder}/server.mjs {host} {port.http}
