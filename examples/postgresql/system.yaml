name: postgresql
description: a bank in two tables of a scratch PostgreSQL server
extends: bank
adapter: ./adapter.mjs
config:
  isolation: SERIALIZABLE # of transfers
  thinkMs: 0 # a pause between a transfer's read and its writes
  flags: "" # for the server, such as -c synchronous_commit=off
members:
  ports: [client]
  requires: {initdb: "apt-get install postgresql, or conda install -c conda-forge postgresql"}
  path: [/usr/lib/postgresql/*/bin]
  nonRoot: true
  files: {password: "{password}"}
  install: initdb -D data -U bank -A scram-sha-256 --pwfile password --no-sync --no-locale -E UTF8
  command: postgres -D data -h {host} -p {port.client} -k '' -c shared_buffers=16MB {config.flags}
  stopSignal: SIGQUIT # lets the server remove its shared memory
outside:
  proxies: {db: $TOUCHSTONE_MEMBER_N1_CLIENT} # for lose-reply
