name: ship-cancel
config: {fixed: false}
operations:
  ship: {http: POST /ship}
  cancel: {http: POST /cancel}
tolerates: {crashes: false, loss: false} # the fix closes the race, but a fault can still separate its writes
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    cache: {use: redis}
