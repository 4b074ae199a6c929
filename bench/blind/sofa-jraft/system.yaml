name: sofa-jraft
description: a key-value store on SOFAJRaft
extends: lin-kv
adapter: ./adapter.mjs
tolerates: {crashes: true, powerLoss: true}
config: {snapshotSeconds: 3600, bytesPerRpc: 131072, entriesPerRpc: 1024}
vary:
  snapshotSeconds: [1, 5, 3600]
  bytesPerRpc: [64, 131072]
  entriesPerRpc: [2, 1024]
members:
  count: 3
  ports: [client, raft]
  command: >
    java @{folder}/../key-value/jvm.options -XX:SharedArchiveFile={folder}/build/server.jsa
    -Djava.library.path={folder}/build/native @{folder}/build/classpath Server
    {host} {port.client} {address.raft} {if joining:joining}{unless joining:{each:{address.raft}}}
    {config.snapshotSeconds} {config.bytesPerRpc} {config.entriesPerRpc}
