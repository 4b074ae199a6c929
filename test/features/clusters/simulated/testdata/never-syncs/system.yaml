name: shelf
extends: g-set
adapter: ../adapter.mjs
tolerates: {crashes: true, powerLoss: true}
members:
  ports: [client]
  command: python3 -S {folder}/set.py {host} {port.client}
