name: registers
extends: lin-kv
adapter: ./adapter.mjs
tolerates: {crashes: false, loss: false}
members:
  count: 1
  ports: [client]
  command: "{folder}/server {port.client}"
