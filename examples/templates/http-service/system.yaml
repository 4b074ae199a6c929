# yaml-language-server: $schema=node_modules/touchstone/specs/system.schema.json
name: shop
description: two instances of an HTTP API on PostgreSQL, with an outbox and a worker on NATS
adapter: ./test/adapter.ts
operations:
  order: {args: {reference: unique, item: {oneOf: [hat, mug, pen]}}}
  audit: {readOnly: true, weight: 0}
finalRead: audit
checks: [./test/rules.ts]
limits: {patience: 10s} # how long shipping may lag
tolerates: {crashes: true, loss: true}
members:
  count: 2
  ports: [http]
  env:
    DATABASE_URL: &database "postgres://shop:{password}@{first db:{address.sql}}/postgres"
    NATS_URL: &broker "{first broker:{address.client}}"
    HOST: "{host}"
    PORT: "{port.http}"
  # Each search then tests the current sources, and a bundle starts fastest.
  install: esbuild {folder}/src/api.ts --bundle --platform=node --outfile=main.cjs
  command: node main.cjs
  groups:
    worker:
      env: {DATABASE_URL: *database, NATS_URL: *broker}
      install: esbuild {folder}/src/worker.ts --bundle --platform=node --outfile=main.cjs
      command: node main.cjs
    broker:
      ports: [client]
      command: nats-server --addr {host} --port {port.client}
    db:
      ports: [sql]
      # These are for psql, under "replay --on db1 --exec".
      env: {PGHOST: "{host}", PGPORT: "{port.sql}", PGUSER: shop, PGPASSWORD: "{password}", PGDATABASE: postgres}
      files:
        password: "{password}"
        hba.conf: host all all all scram-sha-256
      install: >
        initdb -D data -U shop --pwfile password --no-sync --no-locale &&
        postgres --single -D data postgres < {folder}/src/schema.sql
      # A power loss during the startup can damage the lock file, and PostgreSQL then refuses to start.
      command: >
        rm -f data/postmaster.pid;
        exec postgres -D data -h {host} -p {port.sql} -k '' -c hba_file=hba.conf -c shared_buffers=16MB
      stopSignal: SIGQUIT # lets the server remove its shared memory
  requires:
    esbuild: npm install
    nats-server: apt-get install nats-server, or conda install -c conda-forge nats-server
    initdb: &postgresql apt-get install postgresql, or conda install -c conda-forge postgresql
    postgres: *postgresql
  path: [node_modules/.bin, /usr/lib/postgresql/*/bin]
  nonRoot: true
