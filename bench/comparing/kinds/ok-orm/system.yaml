name: ok-orm
operations:
  create: {http: POST /notes}
tolerates: {crashes: true}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
