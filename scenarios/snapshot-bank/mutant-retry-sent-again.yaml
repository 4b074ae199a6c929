# yaml-language-server: $schema=../../specs/scenario.schema.json
# A client's request is delivered to n1 twice. Both copies are the same transfer, but n1 sends the money twice.
scenario: retried request sends the money twice
system: snapshot-bank
nodes: {count: 2, run: {mutant: retry-sent-again}}
faults:
  - {at: 0ms, duplicate: 1, only: {message: send, from: c1}}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
expect: {fail: [money-conservation/credit, money-conservation/debit]}
