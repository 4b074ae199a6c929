scenario: a client pauses while its grant is in flight
system: ./system.yaml
nodes: 3
network: {delay: 10ms}
limits: {timeout: 10s}
faults:
  - {at: 15ms, for: 2s, pause: n2}
steps:
  - together:
      - {client: c1, at: n2, work: {}}
      - {client: c2, at: n3, work: {}, after: 1500ms}
