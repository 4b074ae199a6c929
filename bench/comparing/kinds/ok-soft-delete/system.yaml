name: ok-soft-delete
operations:
  remove: {http: DELETE /notes, args: {id: {int: [1, 2]}}}
  list: {http: GET /notes}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
