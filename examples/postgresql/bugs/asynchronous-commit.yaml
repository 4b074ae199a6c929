# The server confirms a commit before it writes the WAL. The long wal_writer_delay makes sure that the crash comes first.
scenario: a crash with synchronous_commit=off
system: ../system.yaml
config:
  balances: {a1: 20, a2: 20}
  flags: -c synchronous_commit=off -c wal_writer_delay=10s
steps:
  - {client: c1, at: n1, do: {transfer: {from: a1, to: a2, amount: 5}}}
  - {fault: {crash: n1}, as: outage}
  - {heal: outage}
  - {client: c1, at: n1, do: read}
