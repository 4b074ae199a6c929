# The service of the template http-service, described without the keys and rules that older checkouts lack.
name: shop
adapter: ./shop.mjs
operations:
  add: {args: {element: unique, item: {oneOf: [mug, pen]}}, weight: 4}
  read: {}
finalRead: read
checks: [set]
limits: {patience: 10s}
tolerates: {crashes: true, loss: true}
members:
  count: 2
  ports: [http]
  install: esbuild {folder}/../../examples/templates/http-service/src/api.ts --bundle --platform=node --outfile=main.cjs
  command: >
    DATABASE_URL=postgres://shop:{password}@{first db:{address.sql}}/postgres NATS_URL={first broker:{address.client}}
    HOST={host} PORT={port.http} exec node main.cjs
  groups:
    worker:
      install: esbuild {folder}/../../examples/templates/http-service/src/worker.ts --bundle --platform=node --outfile=main.cjs
      command: >
        DATABASE_URL=postgres://shop:{password}@{first db:{address.sql}}/postgres NATS_URL={first broker:{address.client}}
        exec node main.cjs
    broker:
      ports: [client]
      command: nats-server --addr {host} --port {port.client}
    db:
      ports: [sql]
      files: {password: "{password}", hba.conf: host all all all scram-sha-256}
      install: >
        initdb -D data -U shop --pwfile password --no-sync --no-locale &&
        postgres --single -D data postgres < {folder}/../../examples/templates/http-service/src/schema.sql
      command: >
        rm -f data/postmaster.pid;
        exec postgres -D data -h {host} -p {port.sql} -k '' -c hba_file=hba.conf -c shared_buffers=16MB
      stopSignal: SIGQUIT
  requires: {nats-server: apt-get install nats-server, initdb: &postgresql apt-get install postgresql, postgres: *postgresql}
  path: [../../node_modules/.bin, /usr/lib/postgresql/*/bin]
  nonRoot: true
