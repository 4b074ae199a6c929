# yaml-language-server: $schema=../../specs/scenario.schema.json
# A follower crashes after a checkpoint. On restart it replays the transfers in its log and then applies the same
# transfers again from the checkpoint.
scenario: recovery applies a checkpoint on top of the log
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: checkpoint-on-top}}
config: {items: 20, checkpointEvery: 3}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 3, to: 4, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 5, to: 6, amount: 1}}}
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 7, to: 8, amount: 1}}}
  - {wait: 500ms}
faults:
  - {when: {message: COMMIT, to: n3, nth: 4}, delay: 50ms}
  - {when: {message: ACCEPTED, from: n3, nth: 5}, for: 100ms, crash: n3}
expect: {fail: [durability/again, exactly-once/twice, money-conservation/credit, money-conservation/debit, replica-agreement/final-balances, serializability/thin-air]}
