# yaml-language-server: $schema=../../specs/scenario.schema.json
# n3 joins after n1 and n2, which send markers only to each other. n3 receives no marker and therefore sends none.
scenario: node that joined later gets no marker
system: snapshot-bank
nodes: {count: 3, run: {mutant: late-nodes-forgotten}}
config: {late: [n3]}
steps:
  - {client: c3, at: n3, do: create}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
expect: {fail: [snapshot-consistency/marker]}
