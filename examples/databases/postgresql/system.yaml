name: postgresql
description: list-append transactions in one PostgreSQL server
extends: txn-list-append
adapter: ./postgresql.mjs
config:
  isolation: SERIALIZABLE
  keyCount: 5
  consistencyModels: [serializable]
  flags: ""
members:
  ports: [client]
  requires:
    initdb: &postgresql apt-get install postgresql, or conda install -c conda-forge postgresql
    postgres: *postgresql
  path: [/usr/lib/postgresql/*/bin]
  nonRoot: true
  files:
    password: "{password}"
    hba.conf: host all all all scram-sha-256
  install: initdb -D data -U test -A scram-sha-256 --pwfile password --no-sync --no-locale
  # A power loss during the startup can damage the lock file, and PostgreSQL then refuses to start.
  command: >
    if [ -e data/postmaster.pid ]; then rm data/postmaster.pid; fi;
    exec postgres -D data -h {host} -p {port.client} -k '' -c hba_file=hba.conf
    -c shared_buffers=16MB -c deadlock_timeout=20ms {config.flags}
  stopSignal: SIGQUIT # lets the server remove its shared memory
