scenario: a request follows a restart
system: ./health-check.yaml
steps:
  - {client: c1, do: lend, expect: {status: 201}}
  - {crash: n1}
  - {restart: n1}
  - {client: c1, do: lend, expect: {status: 201}}
