scenario: the first step finds the service listening
system: ./system.yaml
steps:
  - {client: c1, at: n1, do: look, expect: ok}
