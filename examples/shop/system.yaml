name: shop
description: two instances of an HTTP API on PostgreSQL, with an outbox and a worker on NATS
adapter: ./adapter.mjs
config: {bug: none} # or race, no-idempotency, lost-event
operations:
  add: {description: place an order, args: {element: unique, item: {int: [1, 3]}}, weight: 4}
  read: {description: list the orders that were shipped}
  audit: {description: list the sales and the orders of each item, weight: 0}
finalRead: [read, audit]
checks:
  - set # Every accepted order is shipped exactly once.
  - ./sales.cjs
limits: {patience: 10s} # how long shipping may lag
tolerates: {crashes: true, loss: true}
members:
  count: 2
  ports: [http]
  command: >
    DATABASE_URL=postgres://shop:{password}@{first db:{address.sql}}/postgres NATS_URL={first broker:{address.client}}
    BUG={config.bug} HOST={host} PORT={port.http} exec node {folder}/src/api.mjs
  groups:
    worker:
      command: >
        DATABASE_URL=postgres://shop:{password}@{first db:{address.sql}}/postgres NATS_URL={first broker:{address.client}}
        BUG={config.bug} exec node {folder}/src/worker.mjs
    broker:
      ports: [client]
      command: nats-server --addr {host} --port {port.client}
    db:
      ports: [sql]
      files:
        password: "{password}"
        hba.conf: host all all all scram-sha-256
      install: >
        initdb -D data -U shop --pwfile password --no-sync --no-locale &&
        postgres --single -D data postgres < {folder}/src/schema.sql
      # A crash during the startup can leave an empty lock file, with which PostgreSQL refuses to start.
      command: >
        if [ -e data/postmaster.pid ] && [ ! -s data/postmaster.pid ]; then rm data/postmaster.pid; fi;
        exec postgres -D data -h {host} -p {port.sql} -k '' -c hba_file=hba.conf -c shared_buffers=16MB
      stopSignal: SIGQUIT # lets the server remove its shared memory
  requires:
    nats-server: apt-get install nats-server, or brew install nats-server
    initdb: &postgresql apt-get install postgresql, or conda install -c conda-forge postgresql
    postgres: *postgresql
  path: [/usr/lib/postgresql/*/bin]
  nonRoot: true
