scenario: a minority receives every vote twice
system: lin-kv
host: sim
nodes: {count: 5}
steps:
  - {client: c1, at: n0, do: {write: {key: 0, value: 1}}}
  - {fault: {partition: [[n0, n1], [n2, n3, n4]], drop: true}}
  - {fault: {duplicate: 1}}
  - {client: c1, at: n0, do: {write: {key: 0, value: 2}}}
  - {client: c2, at: n2, do: {read: {key: 0}}}
