name: incr-ids
operations:
  create: {http: POST /notes}
tolerates: {crashes: true, loss: false}
limits: {patience: 2s}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups: {redis: {use: redis}}
