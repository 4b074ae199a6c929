# yaml-language-server: $schema=../../specs/scenario.schema.json
# The Python node with a planted bug: it enters the critical section once all peers have replied, regardless of which
# request came first. Two nodes request the lock at the same time over slow links, so both enter, and each appends a
# first block.
scenario: Python nodes with a planted bug violate mutual exclusion
system: mutex-ledger
host: nats
nodes: {count: 3, run: {command: [python3, examples/mutex-ledger/python/impatient.py]}}
config: {holdMs: 500}
network: {delay: 500ms}
steps:
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n3, amount: 4}}}
      - {client: c2, at: n2, do: {transfer: {to: n3, amount: 5}}}
expect: {fail: [mutual-exclusion/physical-overlap, replica-agreement/fork, exactly-once/everywhere]}
