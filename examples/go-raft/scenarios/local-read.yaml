# After a restart, a node applies nothing until an entry of the new term is committed. Its balances are stale until then.
scenario: a new leader gets a read before it has committed an entry
system: bank
host: sim
nodes: {count: 3}
steps:
  - {until: leader, as: old}
  - {client: c1, at: old, do: {transfer: {from: a1, to: a2, amount: 5}}, expect: ok}
  - {fault: {loss: 100%, only: {message: append}}, as: no-appends}
  - {fault: {crash: [n1, n2, n3], for: 10ms}}
  - {until: leader, as: new}
  - {client: c1, at: new, do: read, background: true}
  - {wait: 200ms}
  - {heal: no-appends}
