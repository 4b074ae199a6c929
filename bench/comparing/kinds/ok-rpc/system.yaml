name: ok-rpc
operations:
  deposit: {http: POST /rpc/deposit, args: {amount: {int: [1, 2]}}}
errors: {conflict: refused}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups:
    cache: {use: redis}
