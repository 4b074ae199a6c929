name: linux
adapter: ./adapter.mjs
operations: {say: {args: {word: {const: hello}}}}
checks: [../any-rule.mjs]
tolerates: {loss: true, crashes: true}
members:
  count: 2
  ports: {tcp: 7000}
  command: python3 {folder}/server.py {others:{host}}
