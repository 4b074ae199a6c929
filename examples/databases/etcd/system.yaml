name: etcd
description: registers in an etcd cluster
extends: lin-kv
adapter: ./etcd.mjs
config:
  serializable: false # whether a member answers reads from its own state
  snapshotCount: 10000
  flags: ""
  program: etcd
  upgradeTo: null # the executable of the next release
vary:
  snapshotCount: [20, 10000]
members:
  count: 3
  ports: [client, peer]
  requires: {etcd: "apt-get install etcd-server, or conda install -c conda-forge etcd"}
  command: >
    {config.program} --name {name} --data-dir {dir}/data --heartbeat-interval 50 --election-timeout 500
    --listen-client-urls http://{listen.client} --advertise-client-urls http://{address.client}
    --listen-peer-urls http://{listen.peer} --initial-advertise-peer-urls http://{address.peer}
    --initial-cluster {each:{name}=http://{address.peer}} --snapshot-count {config.snapshotCount} {config.flags}
    {if joining:--initial-cluster-state existing}
  timeout: 60s # a member may notice a peer's power loss only by TCP keepalive, after 30 s
  stopSignal: SIGTERM
  upgrade: {program: "{config.upgradeTo}"}
