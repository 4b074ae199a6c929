name: large-balance
operations:
  deposit: {http: POST /deposit}
  withdraw: {http: POST /withdraw}
limits: {patience: 2s}
tolerates: {crashes: false, loss: false}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", START: "25000000"} # 250,000.00 in cents
  groups: {redis: {use: redis}}
