# yaml-language-server: $schema=../../specs/scenario.schema.json
# Both nodes get receiveAll. n1's channels are still empty, so it stops consuming. The marker that n2 then sends stays
# in the channel, and the snapshot never completes.
scenario: receiveAll stops at the first empty moment
system: snapshot-bank
nodes: {count: 2, run: {mutant: drained-once}}
config: {manual: true}
limits: {timeout: 1s}
steps:
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - together:
      - {client: c1, at: n1, do: receiveAll}
      - {client: c2, at: n2, do: receiveAll}
  - {until: settled}
  - {client: c1, at: n1, do: keep}
  - {client: c2, at: n2, do: keep}
expect: {fail: [progress/unanswered]}
