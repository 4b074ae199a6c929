# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 has the label 0, which the node also uses for the master. n2 therefore ignores n1's transfer, and the money is
# lost.
scenario: node 0 is mistaken for the master
system: snapshot-bank
nodes: {count: 2, run: {mutant: node-zero-unknown}}
config: {labels: {n1: 0, n2: 2}}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
  - {until: settled}
  - {client: c2, at: n2, do: balance}
expect: {fail: [money-conservation/credit]}
