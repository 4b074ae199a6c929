name: wrong-refund
operations:
  checkout: {http: POST /checkout}
limits: {patience: 2s}
tolerates: {crashes: false, loss: false}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", PAYMENTS_URL: "{first payments:http://{host}:{port.http}}"}
  groups:
    redis: {use: redis}
    payments: {command: "node {folder}/stub.cjs {port.http}", ports: [http]}
