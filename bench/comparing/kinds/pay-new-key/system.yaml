name: pay-new-key
config: {fixed: false}
operations:
  pay: {http: POST /pay}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}", PROVIDER_URL: "{first provider:http://{host}:{port.http}}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
    provider: {command: "node {folder}/../provider.cjs", ports: [http], env: {PORT: "{port.http}"}}
