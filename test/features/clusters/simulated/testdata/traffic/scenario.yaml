system: ./system.yaml
limits: {patience: 300ms, quiet: 50ms}
steps:
  - {client: c1, at: n1, do: {add: {element: 1}}}
  - {client: c1, at: n1, do: {add: {element: 2}}}
