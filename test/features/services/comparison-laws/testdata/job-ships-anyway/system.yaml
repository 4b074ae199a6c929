name: ships-anyway
config: {fixed: false}
operations:
  order: {http: POST /orders}
  cancel: {http: POST /cancel, args: {id: {from: order.body.id}}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups: {db: {use: postgres, schema: ./schema.sql}}
