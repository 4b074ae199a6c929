name: ok-seen
operations:
  count: {http: POST /count}
tolerates: {crashes: true}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
