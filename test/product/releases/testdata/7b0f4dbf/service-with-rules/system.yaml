name: tickets
adapter: ./adapter.mjs
operations:
  buy: {args: {id: unique}}
  list: {readOnly: true, weight: 0}
finalRead: list
checks: [./rules.mjs]
members:
  ports: [http]
  env: {PORT: "{port.http}", HOST: "{host}"}
  command: node {folder}/server.mjs
