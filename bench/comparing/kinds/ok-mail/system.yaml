name: ok-mail
operations:
  send: {http: POST /send}
compare: {repeatable: ["provider POST /mails"]}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", PROVIDER_URL: "{first provider:http://{host}:{port.http}}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
    provider: {command: "node {folder}/../provider.cjs", ports: [http], env: {PORT: "{port.http}"}}
