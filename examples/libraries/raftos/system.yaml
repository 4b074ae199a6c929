name: raftos
description: a key-value store on the Raft library raftos
extends: lin-kv
adapter: ../adapter.mjs
tolerates: {crashes: true, powerLoss: false} # the library never syncs
# The library's default, and a smaller value that causes more elections.
config: {missedHeartbeats: 5}
vary: {missedHeartbeats: [3, 5]}
members:
  count: 3
  ports: [client]
  command: python3 {folder}/server.py {address.client} {others:{address.client}} {config.missedHeartbeats}
