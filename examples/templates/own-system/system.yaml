# yaml-language-server: $schema=node_modules/touchstone/specs/system.schema.json
# After a change, run "npm run generate" to update src/protocol.ts and scenario.schema.json.
name: job-queue
description: n1 leases jobs to workers, and accepts one result for each job
specification: ./SPEC.md
node: {command: [node, src/node.ts], transport: stdio}
config: {leaseMs: 250, bug: none}
operations:
  submit: {description: submits a job, means: add, rename: {element: job}}
  list:
    description: requests the finished jobs
    means: read
    rename: {value: finished}
    reply: {required: [finished], properties: {finished: {type: array, items: {type: integer}}}}
    weight: 0
finalRead: list
# How long the final reads wait for the jobs that are still missing.
limits: {patience: 30s}
messages:
  lease:
    description: the coordinator gives a job to a worker
    fields: {required: [job, token], properties: {job: {type: integer}, token: {type: integer}}}
  finish:
    description: a worker returns the result of a job
    fields:
      required: [job, token, result]
      properties: {job: {type: integer}, token: {type: integer}, result: {type: string}}
# The queue is in memory. Add "crashes: true" when the node saves it with node.disk.
tolerates: {loss: true, reordering: true}
checks:
  - set # Every submitted job is finished.
  - invariants # A job's result never changes.
mutants:
  not-forwarded: {config: {bug: not-forwarded}, breaks: jobs-finish}
  lists-unfinished: {config: {bug: lists-unfinished}, breaks: finished-only}
  submit-resets: {config: {bug: submit-resets}, breaks: submit-once}
  any-job: {config: {bug: any-job}, breaks: integer-job}
  endless-lease: {config: {bug: endless-lease}, breaks: lease-expires}
  stale-lease: {config: {bug: stale-lease}, breaks: latest-token}
