name: own-files
operations: {deposit: {http: POST /deposit}}
tolerates: {crashes: true, loss: false}
limits: {patience: 1s}
members:
  command: python3 {folder}/server.py
  ports: [http]
  env: {COUNTS: "1", HOST: "{host}", PORT: "{port.http}"}
  state: ./state.mjs
  groups: {cache: {use: redis, password: ""}}
