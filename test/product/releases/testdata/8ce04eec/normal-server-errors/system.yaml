name: store
adapter: ./adapter.mjs
operations:
  read: {args: {key: {int: [1, 12]}}}
  write: {args: {key: {int: [1, 12]}, value: {int: [1, 9]}}}
checks: [{linearizability: {model: register}}]
members:
  ports: [http]
  env: {PORT: "{port.http}", HOST: "{host}"}
  command: node {folder}/server.mjs
