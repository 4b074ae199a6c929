name: check-then-insert
config: {fixed: false}
operations:
  register: {http: POST /users, args: {name: {oneOf: [ann, bob]}}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
