scenario: a lease reaches the tail shortly before it is expelled
system: ../../chain.yaml
host: sim
nodes: {count: 3}
steps:
  - {client: c1, at: n1, do: {append: {key: 0, value: a}}}
  - {fault: {delay: 4s, only: {message: lease, to: n3}}}
  - {wait: 1s}
  - {fault: {loss: 1, only: {message: renew, from: n3}}}
  - {wait: 4600ms}
  - {client: c1, at: n1, do: {append: {key: 0, value: b}}}
  - {client: c2, at: n3, do: {get: {key: 0}}}
