name: branches
extends: branch-bank
adapter: ./adapter.mjs
checks: [default, read-your-writes]
members:
  count: 3
  network: shared
  ports: {peer: [7001, 7002, 7003]}
  command: python3 {folder}/branch.py {number}
