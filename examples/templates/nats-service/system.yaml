# yaml-language-server: $schema=node_modules/touchstone/specs/system.schema.json
name: guest-list
description: two instances of a NATS service keep a list in JetStream KV
extends: g-set # Clients add elements and read them all. No acknowledged element may be lost.
adapter: ./test/adapter.ts
# By default, JetStream acknowledges a write before it syncs it.
tolerates: {crashes: true, powerLoss: false}
members:
  count: 2
  command: >
    cd {folder} && NATS_URL={first broker:{address.client}} INSTANCE={name}
    exec node --import tsx src/service.ts
  groups:
    broker:
      ports: [client]
      command: nats-server --addr {host} --port {port.client} --jetstream --store_dir {dir}
  requires: {nats-server: "apt-get install nats-server, or brew install nats-server"}
