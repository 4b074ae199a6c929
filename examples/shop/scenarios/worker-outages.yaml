scenario: orders arrive while the worker hangs, and while it is down
system: ../system.yaml
steps:
  - together:
      - {client: c1, at: n1, do: {add: {element: 1, item: 1}}}
      - {client: c2, at: n2, do: {add: {element: 2, item: 1}}}
      - {client: c1, at: n1, after: 3s, do: {add: {element: 3, item: 2}}}
      - {client: c2, at: n2, after: 4s, do: read}
faults:
  - {at: 0ms, for: 2s, pause: worker1}
  - {at: 2900ms, for: 1s, crash: worker1}
