# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer is refused for insufficient funds. The next transfer is covered by the balance, but it waits for the lock
# forever.
scenario: refused transfer keeps its locks
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: refusal-keeps-lock}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 11}}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
expect: {fail: [progress/unanswered]}
