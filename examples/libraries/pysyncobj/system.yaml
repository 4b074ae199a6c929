name: pysyncobj
description: a key-value store on the Raft library PySyncObj
extends: lin-kv
adapter: ../adapter.mjs
tolerates: {crashes: true, powerLoss: false} # the library never syncs
# The library's defaults, and smaller values with which a short run reaches the same code as a long one.
config: {compactAfter: 5000, batchBytes: 65536, fork: true, heartbeatSeconds: 0.1, reconnectSeconds: 5}
vary:
  compactAfter: [5, 50, 5000]
  batchBytes: [256, 65536]
  fork: [true, false]
  heartbeatSeconds: [0.01, 0.1]
  reconnectSeconds: [0.5, 5]
members:
  count: 3
  ports: [client, raft]
  command: python3 {folder}/server.py {host} {port.client} {address.raft} {others:{address.raft}}
  files:
    conf.json: |
      {
        "journalFile": "journal",
        "fullDumpFile": "snapshot",
        "logCompactionMinEntries": {config.compactAfter},
        "logCompactionBatchSize": {config.batchBytes},
        "appendEntriesBatchSizeBytes": {config.batchBytes},
        "useFork": {config.fork},
        "appendEntriesPeriod": {config.heartbeatSeconds},
        "connectionRetryTime": {config.reconnectSeconds}
      }
