name: wrong-parent
config: {fixed: false}
operations:
  order: {http: POST /orders, args: {customer: {oneOf: [ann, bob]}, item: {oneOf: [pen, ink]}}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
