name: ok-sweep
operations:
  reserve: {http: POST /reservations}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
