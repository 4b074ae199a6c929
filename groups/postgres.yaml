# use: postgres. A PostgreSQL server. Further members are streaming replicas of the first.
requires:
  initdb: &install apt-get install postgresql, or brew install postgresql
  postgres: *install
  pg_ctl: *install
  psql: *install
path: [/usr/lib/postgresql/*/bin, /usr/pgsql-*/bin]
nonRoot: true
ports: [sql]
url: postgresql://postgres:{password}@{address.sql}/postgres
state: postgres
exports: {DATABASE_URL: "{url}", PGSSLMODE: disable} # Go's lib/pq requires TLS by default.
# These are for psql, here and under "replay --exec".
env: {PGHOST: "{host}", PGPORT: "{port.sql}", PGUSER: postgres, PGPASSWORD: "{password}", PGDATABASE: postgres}
files:
  password: "{password}"
  hba.conf: |
    host all all all scram-sha-256
    host replication all all scram-sha-256
  postgresql.conf: |
    listen_addresses = '{host}'
    port = {port.sql}
    unix_socket_directories = ''
    hba_file = '{dir}/hba.conf'
    shared_buffers = 16MB
    tcp_keepalives_idle = 60 # A dead connection would keep its locks for two hours.
    tcp_keepalives_interval = 5
    include_if_exists 'replication.conf'
    include 'extra.conf'
  extra.conf: "" # for your own settings
  schema: "" # The key "schema" fills this file.
install: |
  set -e
  unset PGSERVICE PGHOSTADDR # These would override PGHOST, and send the schema to the caller's own database.
  {unless first:exit}
  initdb -D data -U postgres -A scram-sha-256 --pwfile password -E UTF8 --no-locale --no-sync >/dev/null
  echo "include '../postgresql.conf'" >>data/postgresql.conf
  if [ -s schema ]; then
    pg_ctl -D data -s -o '-F -c log_min_messages=fatal' start
    trap 'pg_ctl -D data -s stop' EXIT
    psql -X -q -v ON_ERROR_STOP=1 -f schema
  fi
# A power loss during the startup can damage the lock file, and PostgreSQL then refuses to start.
command: |
  {unless first:until [ -d data ]; do
    unset PGSERVICE PGHOSTADDR
    rm -rf copy; pg_basebackup -h {first group:{host} -p {port.sql}} -D copy -R -c fast && mv copy data || sleep 0.2
  done}
  rm -f data/postmaster.pid
  exec postgres -D data
ready: ready to accept (read.only )?connections
stopSignal: SIGINT # the fast shutdown, which does not wait for clients
stopTimeout: 90s # It waits up to 60 s for a replica that is cut off.
# After a failed sync, PostgreSQL recovers from a log that only the page cache has.
withoutFaults: [failed-sync, disk-full, wipe, replace]
# The old primary restarts as a standby. The new one still streams from it, and so gets every write even after a crash.
failover:
  demote: |
    unset PGSERVICE PGHOSTADDR
    psql -X -q -v ON_ERROR_STOP=1 -c "COPY (SELECT WHERE false) TO PROGRAM 'touch standby.signal && sync standby.signal .'"
  restart: true
  promote: |
    set -e
    unset PGSERVICE PGHOSTADDR
    on() { psql -X -q -A -t -h $1 -c "$2"; }
    await() { until [ "$(on "$@")" = t ]; do sleep 0.2; done; }
    end=$(on $OLD_PRIMARY 'SELECT pg_last_wal_replay_lsn()')
    await $NEW_PRIMARY "SELECT CASE WHEN NOT pg_is_in_recovery() THEN true WHEN pg_last_wal_replay_lsn() >= '$end' THEN pg_promote() END"
    end=$(on $NEW_PRIMARY 'CHECKPOINT; SELECT pg_current_wal_flush_lsn()')
    for replica in {others group by space:{host}}; do
      on $replica "ALTER SYSTEM SET primary_conninfo = 'host=$NEW_PRIMARY'"
      on $replica 'SELECT pg_reload_conf()'
      await $replica "SELECT pg_last_wal_replay_lsn() >= '$end'"
    done

variants:
  - minCount: 2
    # The first URL follows the primary.
    url: postgresql://postgres:{password}@{if first:{hostname}}{unless first:{host}}:{port.sql}/postgres
    exports: {DATABASE_URL: "postgresql://postgres:{password}@{hostname}:{port.sql}/postgres"}
    files:
      replication.conf: |
        wal_keep_size = 1GB # for a replica that has been down
        wal_retrieve_retry_interval = 1s
