name: ok-graphql
operations:
  deposit: {http: POST /graphql, body: {query: "mutation", variables: {amount: "{amount}"}}, args: {amount: {int: [1, 5]}}}
errors: {conflict: refused}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups:
    cache: {use: redis}
