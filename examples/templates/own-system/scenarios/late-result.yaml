# yaml-language-server: $schema=../scenario.schema.json
scenario: a result arrives after the job was leased again
system: ../system.yaml
requirements: [latest-token]
steps:
  - {client: c1, at: n1, do: {submit: {element: 7}}}
  - {wait: 2s}
faults:
  - {when: {message: finish, nth: 1}, delay: 1s}
