# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two snapshots are in progress at once. n1 attributes every marker to the later one, so the earlier one never
# completes.
scenario: markers of concurrent snapshots are confused
system: snapshot-bank
nodes: {count: 2, run: {mutant: snapshots-mixed}}
config: {manual: true}
steps:
  - {client: observer, at: n1, do: {snapshot: {snapshot: a}}}
  - {client: observer, at: n1, do: {snapshot: {snapshot: b}}}
  - {client: c2, at: n2, do: {receive: {from: n1}}}
  - {client: c2, at: n2, do: {receive: {from: n1}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
expect: {fail: [snapshot-consistency/closing]}
