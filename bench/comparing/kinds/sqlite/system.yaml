name: sqlite
config: {fixed: false}
operations:
  deposit: {http: POST /deposit, args: {amount: {int: [1, 2]}}}
  show: {http: GET /balance}
finalRead: show
members:
  command: python3 {folder}/server.py
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
