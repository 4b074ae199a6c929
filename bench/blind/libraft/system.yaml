name: libraft
description: a key-value store on Canonical's Raft library
extends: lin-kv
adapter: ./adapter.mjs
tolerates: {crashes: true, powerLoss: true}
# The library's defaults, except for the size of a segment, which is 8 MiB.
config: {snapshotAfter: 1024, trailing: 2048, segmentBytes: 65536, preVote: 0}
vary:
  snapshotAfter: [5, 50, 1024]
  trailing: [5, 50, 2048]
  segmentBytes: [4096, 65536]
  preVote: [0, 1]
members:
  count: 3
  otherCounts: [5]
  ports: [client, raft]
  command: >
    {folder}/build/server {host} {port.client} {address.raft} {if joining:0}{unless joining:{number}} {each:{address.raft}}
    {config.snapshotAfter} {config.trailing} {config.segmentBytes} {config.preVote}
