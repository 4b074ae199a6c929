# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 is debited 10 and n2 is credited 20, so the bank creates 10.
scenario: transfer is credited twice
system: snapshot-bank
nodes: {count: 2, run: {mutant: credited-twice}}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
  - {until: settled}
  - {client: c2, at: n2, do: balance}
expect: {fail: [money-conservation/balance]}
