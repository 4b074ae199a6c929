name: ok-schema
operations:
  save: {http: PUT /settings, args: {field: {oneOf: [theme, font]}, value: {int: [1, 2]}}}
  show: {http: GET /settings}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", DATABASE_URL: "{first db:postgresql://app:app@{address.sql}/postgres}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
