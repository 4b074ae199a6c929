# yaml-language-server: $schema=../scenario.schema.json
scenario: a job that is a text is rejected
system: ../system.yaml
steps:
  - {client: c1, at: n1, raw: {type: submit, job: seven}, expect: {code: 12}, requirement: integer-job}
  - {client: c1, at: n1, do: {submit: {element: 7}}, expect: ok}
  - {wait: 1s}
