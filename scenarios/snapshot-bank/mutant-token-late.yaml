# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 records its state, then sends 10 before it sends its marker. The recorded balances of both n1 and n2 include that
# money.
scenario: transfer is sent between recording and the marker
system: snapshot-bank
nodes: {count: 2, run: {mutant: token-late}}
steps:
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
expect: {fail: [snapshot-consistency/cut, snapshot-consistency/marker]}
