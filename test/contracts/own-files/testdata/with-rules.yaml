name: own-files
operations: {deposit: {http: POST /deposit}}
tolerates: {crashes: true}
limits: {patience: 1s}
members:
  command: python3 {folder}/server.py
  ports: [http]
  env: {HOST: "{host}", PORT: "{port.http}"}
checks: [./rules.mjs]
