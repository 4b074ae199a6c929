# Describes the fake service to the parser. Nothing here is ever started.
name: fake
operations:
  pay: {http: POST /pay}
  cancel: {http: POST /cancel}
  show: {http: GET /show}
  deposit: {http: POST /deposit, args: {key: tx}}
  change: {http: POST /change, args: {old_password: {const: a}, password: {const: b}, note: {int: [0, 1]}}}
  move: {http: POST /move, args: {from: {int: [2, 3]}, to: {int: [2, 3]}, amount: {int: [1, 99]}}, weight: 0}
  # It lets a scenario send any request as one of these users.
  login: {http: POST /login, user: [ann, bob], weight: 0}
tolerates: {crashes: true, loss: true}
limits: {patience: 20s, timeout: 2s}
members:
  ports: [http]
  command: "false"
  groups:
    store: {use: redis}
    provider: {command: "false", ports: [http]}
