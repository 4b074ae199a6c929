name: hashicorp-raft
description: a key-value store on the Go library hashicorp/raft
extends: lin-kv
adapter: ./adapter.mjs
# The library's defaults, and smaller values with which a short run reaches the same code as a long one.
config: {snapshotThreshold: 8192, trailingLogs: 10240}
vary:
  snapshotThreshold: [5, 50, 8192]
  trailingLogs: [2, 10240]
members:
  count: 3
  ports: [client, raft]
  requires: {hashicorp-kv: "go install -C examples/libraries/hashicorp-raft"}
  command: >
    hashicorp-kv --client {listen.client} --raft {address.raft} --members {each:{address.raft}} {if joining:--join}
    --snapshot-threshold {config.snapshotThreshold} --trailing-logs {config.trailingLogs}
