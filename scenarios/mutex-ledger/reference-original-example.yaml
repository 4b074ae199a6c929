# yaml-language-server: $schema=../../specs/scenario.schema.json
# Three clients have 10 each. Client 1 transfers 4 to client 2, then tries to transfer more than it has left. The second
# transfer must be refused, append no block, and still release the critical section. There is no contention, but the
# mutual-exclusion checker is still exercised, because the node requests, enters and leaves.
scenario: example from the assignment
system: mutex-ledger
config: {initialBalance: 10}
steps:
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 4}}, as: payment, expect: {result: applied}}
  - {client: c1, at: n1, do: balance, expect: {balance: 6}}
  - {client: c1, at: n1, do: {transfer: {to: n3, amount: 7}}, as: overdraft, expect: refused, requirement: refusal}
  - {until: settled}
  - {client: c2, at: n2, do: balance, expect: {balance: 14}}
finally: {balances: {n1: 6, n2: 14, n3: 10}}
requirements: [release, hash, exactly-once]
