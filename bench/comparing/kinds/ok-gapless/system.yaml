name: ok-gapless
operations:
  invoice: {http: POST /invoices, args: {customer: {oneOf: [ann, bob]}}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
