name: ok-limiter
operations:
  save: {http: PUT /address, args: {city: {const: Oslo}}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups:
    cache: {use: redis}
