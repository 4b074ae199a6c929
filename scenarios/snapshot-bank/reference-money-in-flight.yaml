# yaml-language-server: $schema=../../specs/scenario.schema.json
# All links are held while every node sends money and n1 starts a snapshot with a balance of 0. n1 must record several
# transfers per channel, two of them of the same amount. It must keep recording the channel from n3, which stays held
# for three seconds.
scenario: markers cross transfers in both directions
system: snapshot-bank
nodes: {count: 3}
config: {initialBalance: 100}
steps:
  - {fault: {partition: [[n1], [n2], [n3]]}, as: all}
  - {fault: {partition: {oneWay: [[n3], [n1]]}}, as: slow}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 100}}, expect: ok, requirement: refusal}
  - {client: c2, at: n2, do: {send: {to: n1, amount: 5}}, expect: ok}
  - {client: c2, at: n2, do: {send: {to: n1, amount: 5}}, expect: ok}
  - {client: c3, at: n3, do: {send: {to: n1, amount: 7}}, expect: ok}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}, expect: ok, requirement: start-snapshot}
  - {client: c1, at: n1, do: {send: {to: n3, amount: 1}}, as: unreceived-money, expect: refused, requirement: refusal}
  - {client: c3, at: n3, do: {send: {to: n1, amount: 11}}, expect: ok}
  - {client: c3, at: n3, do: {send: {to: n2, amount: 13}}, expect: ok}
  - {heal: all}
  - {wait: 3s}
  - {client: c2, at: n2, do: {send: {to: n1, amount: 17}}, expect: ok}
  - {client: c3, at: n3, do: {send: {to: n1, amount: 19}}, expect: ok}
  - {client: observer, at: n1, do: {collect: {snapshot: s1}}, as: early-collect, expect: fail}
  - {heal: slow}
  - {until: settled}
  - {client: observer, at: n1, do: {collect: {snapshot: s1}}, expect: {balance: 0}, requirement: record-state}
  - {client: observer, at: n2, do: {collect: {snapshot: s1}}, expect: ok, requirement: complete}
  - {client: observer, at: n3, do: {collect: {snapshot: s1}}, expect: ok, requirement: complete}
finally: {balances: {n1: 64, n2: 186, n3: 50}}
limits: {timeout: 10s, quiet: 1s}
requirements: [record-transfer, close-channel, consistent-cut, tolerated-faults]
