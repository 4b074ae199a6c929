name: wrong-thread
operations:
  open: {http: POST /threads}
limits: {patience: 2s}
tolerates: {crashes: false, loss: false}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups: {redis: {use: redis}}
