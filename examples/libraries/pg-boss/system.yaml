# Needs "npm install pg-boss" in a copy of the parent folder.
name: pg-boss
description: a job queue on the Node.js library pg-boss
adapter: ../adapter.mjs
operations:
  send: {args: {id: unique}}
  list: {readOnly: true, weight: 0}
finalRead: list
checks: [./rules.mjs, {invariants: {optional: true}}]
tolerates: {crashes: true, loss: true}
# Maintenance retries abandoned jobs. Before version 10, it takes up to eight minutes to resume after a crash.
limits: {patience: 10m}
members:
  ports: [client]
  command: exec node {folder}/server.cjs {port.client} {host}
  stopSignal: SIGTERM
  groups:
    db: {use: postgres}
