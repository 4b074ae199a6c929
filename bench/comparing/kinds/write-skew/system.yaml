name: write-skew
config: {fixed: false}
operations:
  leave: {http: POST /leave, args: {doctor: {int: [1, 2]}}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
