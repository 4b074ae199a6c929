name: swallowed
config: {fixed: false}
operations:
  save: {http: PUT /address, args: {city: {oneOf: [Oslo, Rome]}}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
