# yaml-language-server: $schema=../../specs/scenario.schema.json
# n3 joins while its messages to n2 are held and all messages are duplicated. It must not reply to create until n2 has
# acknowledged, so n2 can pay it right afterward. The first snapshot must not wait for n4, which joins later and must
# know that n3 is a member.
scenario: node joins over a slow link
system: snapshot-bank
nodes: {count: 4}
config: {initialBalance: 100, late: [n3, n4]}
network: {duplicate: 1}
steps:
  - {client: c1, at: n1, do: {send: {to: n3, amount: 1}}, as: pay-n3-early, expect: fail, requirement: unknown-recipient}
  - {fault: {partition: {oneWay: [[n3], [n2]]}, for: 1s}}
  - {client: c3, at: n3, do: create, expect: ok, requirement: join}
  - {client: c2, at: n2, do: {send: {to: n3, amount: 5}}, expect: ok, requirement: create-waits}
  - {client: observer, at: n2, do: {snapshot: {snapshot: s1}}, expect: ok}
  - {client: c3, at: n3, do: {send: {to: n1, amount: 7}}, expect: ok}
  - {client: c3, at: n3, do: {send: {to: n4, amount: 1}}, as: pay-n4-early, expect: fail, requirement: unknown-recipient}
  - {client: observer, at: n4, do: {snapshot: {snapshot: s2}}, expect: fail, requirement: before-joining}
  - {until: settled}
  - {client: c3, at: n3, do: create, as: second-create, expect: ok, requirement: second-create}
  - {client: observer, at: n1, do: {collect: {snapshot: s1}}, expect: ok}
  - {client: observer, at: n2, do: {collect: {snapshot: s1}}, expect: {balance: 95}}
  - {client: observer, at: n3, do: {collect: {snapshot: s1}}, expect: ok}
  - {client: c4, at: n4, do: create, expect: ok, requirement: join}
  - {client: c4, at: n4, do: {send: {to: n3, amount: 2}}, expect: ok}
  - {client: observer, at: n4, do: {snapshot: {snapshot: s3}}, expect: ok}
finally: {balances: {n1: 107, n2: 95, n3: 100, n4: 98}}
limits: {timeout: 10s, quiet: 1s}
requirements: [join, create-waits, second-create]
