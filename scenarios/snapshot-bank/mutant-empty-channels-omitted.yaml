# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1's reply to collect lists only channels that contain money, so its empty channel is missing.
scenario: collect omits empty channels
system: snapshot-bank
nodes: {count: 2, run: {mutant: empty-channels-omitted}}
steps:
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {until: settled}
  - {client: observer, at: n1, do: {collect: {snapshot: s1}}}
  - {client: observer, at: n2, do: {collect: {snapshot: s1}}}
expect: {fail: [snapshot-consistency/told]}
