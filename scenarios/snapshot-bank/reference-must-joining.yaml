# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 is the only member at first. n10 joins while its Hello cannot reach n2, which has not joined, so its first `create` gets no reply in
# time. The name n10 begins like n1.
scenario: requests before and after joining
system: snapshot-bank
nodes: {count: 10}
config:
  manual: true
  late: [n2, n3, n4, n5, n6, n7, n8, n9, n10]
  initialBalance: {n1: 10, n2: 0, n3: 1, n4: 1, n5: 1, n6: 1, n7: 1, n8: 1, n9: 1, n10: 20}
steps:
  - {at: n10, balance: {}, expect: {account: n10, version: 0, balance: 20}, requirement: before-joining}
  - {at: n10, raw: {type: dump}, client: r1, expect: {anyOf: [ok, {code: 10}]}, requirement: before-joining}
  - {at: n10, raw: {type: outcome, tx: a}, client: r1, expect: {anyOf: [{outcome: unknown}, {code: 10}]}, requirement: before-joining}
  - {at: n10, send: {to: n1, amount: 1}, expect: {code: 11}, requirement: before-joining}
  - {at: n10, snapshot: {snapshot: early}, expect: {code: 11}, requirement: before-joining}
  - {at: n10, collect: {}, expect: {code: 11}, requirement: before-joining}
  - {at: n10, receive: {}, expect: {code: 11}, requirement: before-joining}
  - {at: n10, receiveAll: {}, expect: {code: 11}, requirement: before-joining}
  - {at: n10, keep: {}, expect: {code: 11}, requirement: before-joining}
  - {at: n1, send: {to: n10, amount: 1}, expect: {code: 1}, requirement: unknown-recipient}
  - {at: n1, snapshot: {snapshot: alone}, expect: ok}
  - {at: n1, collect: {}, expect: {snapshot: alone, balance: 10, channels.length: 0}, requirement: complete}
  - {fault: {partition: {oneWay: [[n10], [n2]]}}, as: split}
  - {client: c2, at: n10, create: {}, expect: info, requirement: create-waits}
  - heal: split
  - until: settled
  - {at: n1, send: {to: n10, amount: 4}, expect: {result: applied}, requirement: join}
  - {at: n10, send: {to: n2, amount: 1}, expect: {code: 1}, requirement: unknown-recipient}
  - together:
      - {client: c3, at: n2, create: {}, expect: ok, requirement: second-create}
      - {client: c4, at: n2, create: {}, expect: ok, requirement: second-create}
  - until: settled
  - {at: n10, send: {to: n2, amount: 5}, expect: {result: applied}, requirement: join}
  - {at: n10, create: {}, expect: ok, requirement: second-create}
  - {at: n10, balance: {}, expect: {version: 1, balance: 15}, requirement: second-create}
  - {at: n2, snapshot: {snapshot: three}, expect: ok}
  - {at: n1, receiveAll: {}, expect: ok}
  - {at: n2, receiveAll: {}, expect: ok}
  - {at: n10, receiveAll: {}, expect: ok}
  - until: settled
  - {at: n2, collect: {}, expect: {balance: 0, channels.length: 2}, requirement: join}
  - {at: n2, send: {to: n10, amount: 1}, expect: {result: applied}, requirement: join}
  - {at: n1, collect: {snapshot: alone}, expect: {channels.length: 0}, requirement: collect}
finally: {balances: {n1: 6, n2: 4, n10: 20}}
limits: {timeout: 3s}
