name: gateway
config: {mode: correct}
operations:
  open: {http: POST /shelves, weight: 0}
  lend: {http: POST /loans}
given: [open]
tolerates: {crashes: true, loss: false}
members:
  command: node {folder}/server.js
  ports: [http]
  env: {PORT: "{port.http}", MODE: "{config.mode}"}
  groups: {redis: {use: redis}}
