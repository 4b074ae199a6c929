name: nats
description: registers in a replicated key-value bucket of NATS JetStream
extends: lin-kv
adapter: ./nats.mjs
tolerates: {wipe: alone} # a server that has lost its data may form a majority with one that lags
config:
  direct: false # whether any replica answers reads, as in the clients' key-value API
  jetstream: "" # further options, such as "sync_interval: always" from version 2.10
  accounts: "" # the action meta-step-down needs the system account that a search uses
vary:
  accounts: ["\naccounts { $SYS { users: [{user: admin, password: admin}] } }"]
members:
  count: 3
  ports: [client, route]
  requires: {nats-server: apt-get install nats-server}
  files:
    nats.conf: |
      server_name: {name}
      listen: "{listen.client}"
      jetstream {
        store_dir: "{dir}"
        {config.jetstream}
      }
      cluster { name: test, listen: "{listen.route}", routes: [{others:"nats://{address.route}"}] }{config.accounts}
  command: nats-server -c nats.conf
