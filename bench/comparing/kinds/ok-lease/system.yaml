name: ok-lease
operations:
  deposit: {http: POST /deposit, args: {amount: {int: [1, 2]}}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups:
    cache: {use: redis}
