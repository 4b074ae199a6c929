name: own-files
operations: {deposit: {http: POST /deposit}}
tolerates: {crashes: true, loss: false}
limits: {patience: 1s}
members:
  command: python3 {folder}/server.py
  ports: [http]
  env: {HOST: "{host}", PORT: "{port.http}"}
  groups: {cache: {use: redis, password: ""}} # In real time, only a system with a server is traced.
checks: [./rules.mjs]
