system: ./jobs.yaml
nodes: {count: 2}
steps:
  - {client: c1, at: n1, do: {add: {element: 1}}}
  - {wait: 105ms}
faults:
  - {at: 0ms, for: 200ms, delay: 285ms, only: {message: lease}}
