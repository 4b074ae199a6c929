# No candidate wins, so terms and votes are the only writes. The sync of an entry would make them durable too.
scenario: the power fails during a long election
system: bank
host: sim
nodes: {count: 3}
steps:
  - {fault: {loss: 100%, only: {message: vote_ok}}, as: no-votes}
  - {wait: 4s}
  - {fault: {crash: [n1, n2, n3], for: 10ms}}
  - {wait: 4s}
  - {fault: {crash: [n1, n2, n3], for: 10ms}}
  - {heal: no-votes}
  - {until: leader, as: new}
  - {client: c1, at: new, do: {transfer: {from: a1, to: a2, amount: 5}}, expect: ok}
  - {client: c1, at: new, do: read, expect: ok}
