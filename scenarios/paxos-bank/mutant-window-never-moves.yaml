# yaml-language-server: $schema=../../specs/scenario.schema.json
# Four transfers succeed in sequence, and the fifth is never proposed. The leader waits for space in its pipeline but
# never frees any.
scenario: leader stops proposing after four transfers
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: window-never-moves}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 3, to: 4, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 5, to: 6, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 7, to: 8, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}}
expect: {fail: [progress/unanswered]}
