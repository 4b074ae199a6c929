scenario: an append is retried after the head restarts
system: ../../chain.yaml
host: sim
nodes: {count: 3}
steps:
  - {client: c1, at: n1, do: {append: {key: 0, value: a}}}
  - {fault: {loss: 1, only: {message: done}}, as: lost}
  - {client: c1, at: n2, do: {append: {key: 0, value: b}}, background: true}
  - {wait: 50ms}
  - {fault: {crash: n1, for: 10ms}}
  - {wait: 700ms}
  - {heal: lost}
  - {client: c1, at: n2, do: {get: {key: 0}}}
