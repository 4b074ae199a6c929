scenario: the master restarts while an isolated tail holds a lease
system: ../../chain.yaml
host: sim
nodes: {count: 3}
steps:
  - {client: c1, at: n1, do: {append: {key: 0, value: a}}}
  - {wait: 1200ms}
  - {fault: {partition: {isolate: n3}, drop: true}}
  - {fault: {crash: n2, for: 10ms}}
  - {wait: 700ms}
  - {client: c1, at: n2, do: {append: {key: 0, value: b}}}
  - {client: c2, at: n3, do: {get: {key: 0}}}
