scenario: another proposer completes a cas that is then retried
system: lin-kv
host: sim
nodes: {count: 3}
steps:
  - {client: c1, at: n0, do: {write: {key: 0, value: 1}}}
  - {fault: {partition: {isolate: n2}, drop: true}}
  - {fault: {loss: 1, only: {message: accept, from: n0}}, as: lost}
  - {client: c1, at: n0, do: {cas: {key: 0, from: 1, to: 2}}, background: true}
  - {wait: 50ms}
  - {client: c2, at: n1, do: {read: {key: 0}}}
  - {heal: lost}
  - {wait: 1s}
