name: raft
description: registers in a small Raft server, with everything that an operator can do
extends: lin-kv
adapter: ./adapter.mjs
tolerates: {wipe: true}
config: {bug: none, release: 1}
members:
  count: 3
  ports: [client, peer]
  timeout: 10s
  stopSignal: SIGTERM
  upgrade: {release: 2}
  files: {release: "{config.release}"}
  command: >
    python3 -S {folder}/server.py {name} {port.client} {each:{name}={address.peer}} --bug={config.bug}
    {if joining:--join}
