name: ids
adapter: ./adapter.mjs
operations: {generate: {}}
checks: [unique-ids]
members:
  count: 3
  ports: [http]
  env: {PORT: "{port.http}", HOST: "{host}", NAME: "{name}"}
  command: node {folder}/server.mjs
