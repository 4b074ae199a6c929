# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 sends money to n2, and n2 then sends money to n3. The second transfer's clock has an entry for n1, but n3 ignores
# it.
scenario: only the sender's vector clock entry is merged
system: snapshot-bank
nodes: {count: 3, run: {mutant: only-sender-merged}}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
  - {until: settled}
  - {client: c2, at: n2, do: {send: {to: n3, amount: 10}}}
expect: {fail: [vector-clock/too-little]}
