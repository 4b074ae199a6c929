# yaml-language-server: $schema=../scenario.schema.json
scenario: a job is leased again when its result is lost
system: ../system.yaml
steps:
  - {client: c1, at: n1, do: {submit: {element: 7}}}
  - {wait: 2s}
  - {client: c1, at: n1, do: list, expect: {finished.0: 7}, requirement: lease-expires}
faults:
  - {when: {message: finish, nth: 1}, loss: 1}
