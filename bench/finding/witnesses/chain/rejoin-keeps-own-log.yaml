scenario: an expelled head returns with an entry that nobody received
system: ../../chain.yaml
host: sim
nodes: {count: 3}
steps:
  - {client: c1, at: n1, do: {append: {key: 0, value: a}}}
  - {fault: {partition: {isolate: n1}, drop: true}, as: cut}
  - {client: c1, at: n1, do: {append: {key: 0, value: b}}}
  - {wait: 4s}
  - {client: c2, at: n2, do: {append: {key: 0, value: c}}}
  - {heal: cut}
  - {wait: 2s}
  - {client: c2, at: n2, do: {get: {key: 0}}}
