name: traffic
adapter: ./adapter.mjs
operations: {say: {args: {word: {const: hello}}}}
checks: [../any-rule.mjs]
tolerates: {loss: true, crashes: true}
members:
  count: 1
  ports: {tcp: 7000}
  command: nats-server -p 7000
  groups:
    db:
      ports: {sql: 5432}
      files: {hba.conf: host all all all trust}
      install: initdb -N -D data -U app
      command: exec postgres -D data -h {host} -k '' -c hba_file=hba.conf
  requires: {initdb: apt-get install postgresql}
  path: [/usr/lib/postgresql/*/bin]
  nonRoot: true
