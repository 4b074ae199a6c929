name: forgetful
description: an HTTP API on PostgreSQL that loses the element 2
adapter: ./adapter.mjs
operations:
  add: {args: {element: unique}}
  read: {}
finalRead: read
checks: [set]
members:
  count: 1
  ports: [http]
  command: >
    DATABASE_URL=postgres://api:{password}@{first db:{address.sql}}/postgres exec node {folder}/api.mjs {host} {port.http}
  groups:
    db:
      ports: [sql]
      files:
        password: "{password}"
        hba.conf: host all all all password
      install: >
        initdb -D data -U api --pwfile password --no-sync --no-locale &&
        echo 'CREATE TABLE elements (n int, note text)' | postgres --single -D data postgres
      command: exec postgres -D data -h {host} -p {port.sql} -k '' -c hba_file=hba.conf -c shared_buffers=16MB
  requires: {initdb: apt-get install postgresql}
  path: [/usr/lib/postgresql/*/bin]
  nonRoot: true
