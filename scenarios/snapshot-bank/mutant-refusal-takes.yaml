# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 has 100 and refuses to send 150, but debits the amount anyway. Its balance becomes -50.
scenario: refused transfer is still debited
system: snapshot-bank
nodes: {count: 2, run: {mutant: refusal-takes}}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 150}}}
  - {client: c1, at: n1, do: balance}
expect: {fail: [money-conservation/balance]}
