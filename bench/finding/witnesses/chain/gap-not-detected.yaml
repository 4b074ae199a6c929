scenario: an update is lost and the next one arrives
system: ../../chain.yaml
host: sim
nodes: {count: 3}
steps:
  - {client: c1, at: n1, do: {append: {key: 0, value: a}}}
  - {fault: {loss: 1, only: {message: update}}, as: lost}
  - {client: c1, at: n1, do: {append: {key: 0, value: b}}, background: true}
  - {wait: 50ms}
  - {heal: lost}
  - {client: c2, at: n1, do: {append: {key: 0, value: c}}}
  - {wait: 1s}
  - {client: c2, at: n2, do: {get: {key: 0}}}
