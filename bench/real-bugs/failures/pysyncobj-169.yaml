# Written from the report, because the search misses this bug. It follows figure 8 of the Raft paper: the first leader is elected again, and commits
# entries of its old term before its new entry has arrived. The leader of the term in between then replaces them.
scenario: a leader commits entries of an older term
system: ../../../examples/libraries/pysyncobj/system.yaml
host: sim
config: {batchBytes: 256, reconnectSeconds: 0.5}
steps:
  - {until: leader, as: first, others: [a, b]}
  - {client: c1, at: first, do: {write: {key: 0, value: 1}}}
  - {fault: {partition: {isolate: first}}, as: first-alone}
  - {fault: {delay: 50ms}, as: slow}
  - {client: c1, at: first, do: {write: {key: 1, value: 1}}, background: true}
  - {client: c2, at: first, do: {write: {key: 2, value: 1}}, background: true}
  - {client: c3, at: first, do: {write: {key: 3, value: 1}}, background: true}
  - {client: c4, at: first, do: {write: {key: 4, value: 1}}, background: true}
  - {until: leader, among: [a, b], as: second, others: [voter]}
  - {fault: {partition: {isolate: second}}, as: second-alone}
  - {fault: {reset-connections: second, for: 1ms}}
  - {client: c5, at: second, do: {write: {key: 1, value: 2}}, background: true}
  - {heal: slow}
  - {heal: first-alone}
  - {until: {event: lead, node: first}}
  - {fault: {delay: {uniform: [0ms, 300ms]}, only: {from: first}}, as: uneven}
  - {wait: 280ms}
  - {fault: {partition: {oneWay: [[first], [voter]]}}, as: interrupted}
  - {wait: 50ms}
  - {fault: {partition: {isolate: first}}}
  - {fault: {reset-connections: first, for: 1ms}}
  - {heal: second-alone}
  - {wait: 8s}
kept: {rule: invariants/agree, nearby: 20}
