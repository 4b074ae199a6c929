# yaml-language-server: $schema=../../specs/scenario.schema.json
# Requests are retried after the state has changed. A send must get its first reply again, even a refusal that the
# balance would now cover. A snapshot must not be recorded again. An ID or a name that is reused for something else is
# an error.
scenario: sends and snapshots are retried later
system: snapshot-bank
nodes: {count: 3}
config: {initialBalance: 10}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 6, tx: a}}, expect: {result: applied, balance: 4}}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 6, tx: a}}, as: uncovered-retry, expect: {result: applied, balance: 4}, requirement: retry}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 8, tx: b}}, expect: refused, requirement: refusal}
  - {fault: {partition: {isolate: n1}}, as: split}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}, expect: ok}
  - {client: c1, at: n1, do: {send: {to: n3, amount: 1}}, expect: ok}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {client: c3, at: n3, do: {send: {to: n1, amount: 9}}, expect: ok}
  - {heal: split}
  - {until: settled}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 8, tx: b}}, as: refused-retry, expect: {result: refused, balance: 4}, requirement: retry}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 6, tx: a}}, as: applied-retry, expect: {result: applied, balance: 4}, requirement: retry}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 5, tx: a}}, as: other-amount, expect: fail, requirement: reused-tx}
  - {client: c1, at: n1, do: {send: {to: n3, amount: 6, tx: a}}, as: other-recipient, expect: fail, requirement: reused-tx}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {client: observer, at: n2, do: {snapshot: {snapshot: s1}}, as: other-initiator, expect: fail, requirement: foreign-snapshot}
  - {client: observer, at: n1, do: {collect: {snapshot: s1}}, expect: {balance: 4}}
  - {client: observer, at: n2, do: {collect: {snapshot: s1}}, expect: ok}
  - {client: observer, at: n3, do: {collect: {snapshot: s1}}, expect: ok}
finally: {balances: {n1: 12, n2: 16, n3: 2}}
limits: {timeout: 10s, quiet: 1s}
requirements: [retry, reused-tx, foreign-snapshot]
