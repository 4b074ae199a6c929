name: letter-ids
operations:
  create: {http: POST /teams}
limits: {patience: 3s}
tolerates: {crashes: false, loss: false}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups: {postgres: {use: postgres, schema: ./schema.sql}}
