name: gateway
config: {mode: correct}
operations:
  lend: {http: POST /loans}
tolerates: {crashes: true, loss: false}
members:
  command: node {folder}/server.js
  ports: [http]
  env: {PORT: "{port.http}", MODE: "{config.mode}"}
  ready: {http: /health}
  groups: {redis: {use: redis}}
