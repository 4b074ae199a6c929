name: jgroups-raft
description: a key-value store on jgroups-raft
extends: lin-kv
adapter: ./adapter.mjs
tolerates: {crashes: true, powerLoss: false} # by default, the library does not sync its log
config: {maxLogBytes: 1000000, resendMs: 1000, commitAtOnce: false}
vary:
  maxLogBytes: [200, 2000, 1000000]
  resendMs: [100, 1000]
  commitAtOnce: [false, true]
members:
  count: 3
  otherCounts: [5]
  ports: [client, raft]
  command: >
    java @{folder}/../key-value/jvm.options -XX:SharedArchiveFile={folder}/build/server.jsa
    -Djava.library.path={folder}/build/native @{folder}/build/classpath Server
    {name} {host} {port.client} {port.raft} {each:{name}} {each:{address.raft}}
    {config.maxLogBytes} {config.resendMs} {config.commitAtOnce} {if joining:joining}{unless joining:member}
