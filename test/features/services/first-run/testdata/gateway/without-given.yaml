name: gateway
config: {mode: correct}
operations:
  lend: {http: POST /loans}
tolerates: {crashes: false, loss: false}
members:
  command: node {folder}/server.js
  ports: [http]
  env: {PORT: "{port.http}", MODE: "{config.mode}"}
  groups: {redis: {use: redis}}
