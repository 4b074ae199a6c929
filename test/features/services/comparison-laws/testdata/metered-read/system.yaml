name: metered-read
operations:
  open: {http: POST /open, weight: 0}
  search: {http: GET /search}
  top-up: {http: POST /top-up}
given: [open]
limits: {patience: 2s}
tolerates: {crashes: false, loss: false}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups: {redis: {use: redis}}
