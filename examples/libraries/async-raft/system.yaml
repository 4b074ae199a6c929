name: async-raft
description: registers replicated by the Rust crate async-raft, or by its fork openraft
extends: lin-kv
adapter: ../adapter.mjs
config:
  maxPayloadEntries: 300 # the entries in one AppendEntries request
  # Skipped entries (src/store.rs) and two more kinds of stale read (src/main.rs) violate the same rule as async-raft's
  # read quorum. With this setting the server works around them, so that a failure has one cause.
  workarounds: true
vary:
  maxPayloadEntries: [1, 4, 300]
members:
  count: 3
  ports: [client, peer]
  requires: {raft-kv: "cargo install --debug --locked --features async-raft --path examples/libraries/async-raft"}
  command: >
    raft-kv {index} {listen.client} {each:{address.peer}} {config.maxPayloadEntries} {config.workarounds}
  timeout: 60s # after a restart, async-raft waits 30 s before it starts an election
