name: notes
config: {fixed: false}
operations:
  save: {http: POST /notes}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups: {db: {use: postgres, schema: ./schema.sql}}
