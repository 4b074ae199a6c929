# A regression test to start with. It fails if a lease never expires. "explore --save-failures" adds files to this folder.
scenario: a job is leased again when its result is lost
system: ../system.yaml
host: sim
nodes: {count: 2}
steps:
  - {client: c1, at: n1, do: {add: {element: 1}}}
  - {client: c1, at: n1, do: {add: {element: 2}}}
  - {wait: 1s}
faults:
  - {when: {message: finish, nth: 1}, loss: 1}
expect: pass
