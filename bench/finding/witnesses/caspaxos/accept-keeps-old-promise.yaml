scenario: an old accept reaches an acceptor that missed a newer prepare
system: lin-kv
host: sim
nodes: {count: 3}
steps:
  - {client: c1, at: n0, do: {write: {key: 0, value: 1}}}
  - {fault: {loss: 1, only: {message: accept, from: n0}}, as: lost}
  - {fault: {loss: 1, only: {message: prepare, from: n2, to: n1}}}
  - {fault: {loss: 1, only: {message: accept, from: n2, to: n0}}}
  - {client: c1, at: n0, do: {cas: {key: 0, from: 1, to: 2}}, background: true}
  - {wait: 50ms}
  - {client: c2, at: n2, do: {cas: {key: 0, from: 2, to: 3}}}
  - {fault: {partition: {isolate: n2}, drop: true}}
  - {heal: lost}
  - {client: c1, at: n0, do: {read: {key: 0}}}
