scenario: a new tail gets a read before its snapshot
system: ../../chain.yaml
host: sim
nodes: {count: 3}
steps:
  - {client: c1, at: n1, do: {append: {key: 0, value: a}}}
  - {fault: {partition: {isolate: n3}, drop: true}, as: cut}
  - {wait: 5s}
  - {client: c1, at: n1, do: {append: {key: 0, value: b}}}
  - {fault: {delay: 200ms, only: {message: snapshot}}}
  - {heal: cut}
  - {until: {message: fetch}}
  - {client: c2, at: n3, do: {get: {key: 0}}}
