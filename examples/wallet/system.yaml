name: wallet
operations:
  deposit: {http: POST /deposit}
  payout: {http: POST /payout}
tolerates: {crashes: true, loss: true}
limits: {patience: 3s} # the service has no background work to wait for
members:
  command: node {folder}/server.js
  ports: [http]
  env: {PORT: "{port.http}", HOST: "{host}"}
  groups: {postgres: {use: postgres, schema: ./schema.sql}}
