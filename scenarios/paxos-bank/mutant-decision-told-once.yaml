# yaml-language-server: $schema=../../specs/scenario.schema.json
# The sender has been debited, and the only 2PC-COMMIT is lost. The participant keeps the credit on hold forever.
scenario: participant never receives the decision
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: decision-told-once}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
  - {wait: 50ms}
faults:
  - {when: {message: 2PC-COMMIT, nth: 1}, loss: 1}
expect: {fail: [atomic-commit/half, exactly-once/everywhere, lock-safety/left, money-conservation/balance, money-conservation/credit]}
