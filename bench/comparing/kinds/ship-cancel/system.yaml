name: ship-cancel
config: {fixed: false}
operations:
  ship: {http: POST /ship}
  cancel: {http: POST /cancel}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    cache: {use: redis}
