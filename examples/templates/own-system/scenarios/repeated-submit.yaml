# yaml-language-server: $schema=../scenario.schema.json
scenario: a finished job is submitted again
system: ../system.yaml
steps:
  - {client: c1, at: n1, do: {submit: {element: 7}}, expect: ok}
  - {wait: 2s}
  # If n1 ran the job again, no worker could finish it now.
  - {fault: {partition: {isolate: n1}}}
  - {client: c1, at: n1, do: {submit: {element: 7}}, expect: ok, requirement: submit-once}
  - {client: c1, at: n1, do: list, expect: {finished.length: 1}, requirement: submit-once}
