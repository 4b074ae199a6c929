scenario: a read sees a write that only one acceptor has
system: lin-kv
host: sim
nodes: {count: 3}
steps:
  - {client: c1, at: n0, do: {write: {key: 0, value: 1}}}
  - {fault: {loss: 1, only: {message: accept}}, as: lost}
  - {client: c1, at: n0, do: {write: {key: 0, value: 2}}}
  - {heal: lost}
  - {client: c2, at: n0, do: {read: {key: 0}}}
  - {fault: {partition: {isolate: n0}, drop: true}}
  - {client: c2, at: n1, do: {read: {key: 0}}}
