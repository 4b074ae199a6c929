scenario: an acceptor misses round 10
system: lin-kv
host: sim
nodes: {count: 3}
steps:
  - {client: c1, at: n0, do: {write: {key: 0, value: 1}}}
  - {client: c1, at: n0, do: {write: {key: 0, value: 2}}}
  - {client: c1, at: n0, do: {write: {key: 0, value: 3}}}
  - {client: c1, at: n0, do: {write: {key: 0, value: 4}}}
  - {client: c1, at: n0, do: {write: {key: 0, value: 5}}}
  - {client: c1, at: n0, do: {write: {key: 0, value: 6}}}
  - {client: c1, at: n0, do: {write: {key: 0, value: 7}}}
  - {client: c1, at: n0, do: {write: {key: 0, value: 8}}}
  - {client: c1, at: n0, do: {write: {key: 0, value: 9}}}
  - {fault: {partition: {isolate: n2}, drop: true}, as: cut}
  - {client: c1, at: n0, do: {write: {key: 0, value: 10}}}
  - {heal: cut}
  - {client: c2, at: n2, do: {read: {key: 0}}}
