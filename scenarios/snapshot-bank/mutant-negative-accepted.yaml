# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 sends -5 to n2, which takes 5 from n2 without its consent.
scenario: negative amount is accepted
system: snapshot-bank
nodes: {count: 2, run: {mutant: negative-accepted}}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: -5}}}
expect: {fail: [money-conservation/impossible-transfer, protocol/malformed]}
