# yaml-language-server: $schema=node_modules/touchstone/specs/system.schema.json
name: job-queue
description: n1 leases jobs to workers, and accepts one result for each job
node: {command: [node, --import, tsx, src/node.ts], transport: stdio}
# The "set" check calls its operations add and read. Here they submit a job and list the finished ones.
operations:
  add: {request: submit, replyType: submit_ok, args: {element: unique}, rename: {element: job}}
  read: {request: list, replyType: list_ok, rename: {value: finished}, weight: 0}
finalRead: read
# The queue is in memory. Add "crashes: true" when the node saves it in TOUCHSTONE_DATA_DIR.
tolerates: {loss: true, reordering: true}
checks:
  - set # Every submitted job is finished.
  - invariants # A job's result never changes.
