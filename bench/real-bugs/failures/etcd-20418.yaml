# Written from the report, because the search misses this bug. Both replies to the heartbeat for a follower's read are held while the leader
# is paused and replaced. The follower repeats its request, so the second reply also confirms the read that the old leader got in between.
scenario: a paused leader gets late replies to a repeated ReadIndex request
system: ../../../examples/databases/etcd/system.yaml
host: sim
steps:
  - {until: leader, as: old, others: [a, b]}
  - {client: c1, at: old, do: {write: {key: 0, value: 1}}}
  - {client: c2, at: a, do: {read: {key: 0}}}
  - {client: c3, at: b, do: {read: {key: 0}}}
  - {fault: {delay: 20ms, only: {from: old}}, as: slow}
  - {client: c2, at: a, do: {read: {key: 0}}, background: true}
  - {wait: 10ms}
  - {fault: {partition: {oneWay: [[a], [old]]}}, as: from-a}
  - {fault: {partition: {oneWay: [[b], [old]]}}, as: from-b}
  - {fault: {pause: old}, as: frozen}
  - {heal: slow}
  - {wait: 50ms}
  - {fault: {partition: {oneWay: [[old], [a, b]]}}}
  - {until: leader, among: [a, b]}
  - {client: c3, at: b, do: {write: {key: 0, value: 2}}}
  - {client: c1, at: old, do: {read: {key: 0}}, background: true}
  - {wait: 10ms}
  - {heal: frozen}
  - {wait: 10ms}
  - {heal: from-a}
  - {wait: 200ms}
  - {heal: from-b}
  - {wait: 1s}
kept: {rule: linearizability/no-order, nearby: 20}
