# yaml-language-server: $schema=../scenario.schema.json
scenario: a job is listed once it is finished
system: ../system.yaml
steps:
  # While n1 is cut off, no worker can finish the job.
  - {fault: {partition: {isolate: n1}}, as: outage}
  - {client: c1, at: n1, do: {submit: {element: 7}}, expect: ok}
  - {client: c1, at: n1, do: list, expect: {finished.length: 0}, requirement: finished-only}
  - {heal: outage}
  - {wait: 2s}
  - {client: c1, at: n2, do: list, expect: {finished.0: 7}, requirement: jobs-finish}
