# yaml-language-server: $schema=../../specs/scenario.schema.json
# A follower forwards a transfer, the leader applies it, and then the cluster loses its quorum before the follower gets the
# result. All retries are rejected because there is no leader. The follower must not reject the first request too: a
# definite error would guarantee that the transfer had no effect.
scenario: reply to a forwarded transfer is lost
system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {loss: 1, only: {message: ANSWER}}}
  - {fault: {partition: {oneWay: [[c2], [old, b]]}}, as: slow}
  - {fault: {when: {event: post, node: old}, partition: [[old], [a], [b]], drop: true}}
  - {client: c2, at: a, do: {transfer: {from: 1, to: 2, amount: 1}}, background: true}
  # By then the leader has stepped down.
  - {wait: 1500ms}
  - {heal: slow}
limits: {timeout: 10s, start: 30s}
requirements: [forwarding, retry]
