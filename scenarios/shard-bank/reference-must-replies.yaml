# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each field of a reply has one correct value. A retry gets the same reply although the accounts have changed since, also from another
# node and after the whole bank has restarted. An invalid transfer gets error 12.
scenario: replies, retries and invalid transfers
system: shard-bank
nodes: {count: 4}
config: {items: 10, clusterSize: 2, checkpointEvery: 3, heartbeatMs: 100, patienceMs: 500}
steps:
  - {wait: 4s}
  - {at: n1, transfer: {from: 2, to: 3, amount: 1}, expect: {result: applied}}
  - at: n1
    transfer: {from: 1, to: 2, amount: 3, tx: a}
    expect: &local
      anyOf:
        - {legs.0.account: "1", legs.0.previous: 0, legs.0.version: 1, legs.0.balance: 7, legs.1.account: "2", legs.1.previous: 1, legs.1.version: 2, legs.1.balance: 12}
        - {legs.0.account: "2", legs.0.previous: 1, legs.0.version: 2, legs.0.balance: 12, legs.1.account: "1", legs.1.previous: 0, legs.1.version: 1, legs.1.balance: 7}
    requirement: legs
  - at: n1
    transfer: {from: 2, to: 6, amount: 12, tx: b}
    expect: &cross
      anyOf:
        - {legs.0.account: "2", legs.0.previous: 2, legs.0.version: 3, legs.0.balance: 0, legs.1.account: "6", legs.1.previous: 0, legs.1.version: 1, legs.1.balance: 22}
        - {legs.0.account: "6", legs.0.previous: 0, legs.0.version: 1, legs.0.balance: 22, legs.1.account: "2", legs.1.previous: 2, legs.1.version: 3, legs.1.balance: 0}
    requirement: legs
  - {at: n1, transfer: {from: 1, to: 3, amount: 8, tx: c}, expect: &refused {result: refused, account: "1", version: 1, balance: 7}, requirement: refusal}
  - {at: n1, transfer: {from: 1, to: 7, amount: 8, tx: d}, expect: *refused, requirement: refusal}
  - {until: settled}
  - {at: n1, transfer: {from: 3, to: 1, amount: 11}, expect: {result: applied}, requirement: refusal}
  - {at: n3, transfer: {from: 6, to: 2, amount: 20}, expect: {result: applied}, requirement: refusal}
  - {until: settled}
  - {at: n2, transfer: {from: 1, to: 2, amount: 3, tx: a}, expect: *local, requirement: retry}
  - {at: n2, transfer: {from: 2, to: 6, amount: 12, tx: b}, expect: *cross, requirement: retry}
  - {at: n2, transfer: {from: 1, to: 3, amount: 8, tx: c}, expect: *refused, requirement: retry}
  - {fault: {crash: [n1, n2, n3, n4]}, as: down}
  - {heal: down}
  - {until: settled}
  - {wait: 2s}
  - {client: c2, at: n1, transfer: {from: 1, to: 2, amount: 3, tx: a}, expect: *local, requirement: retry}
  - {client: c2, at: n1, transfer: {from: 2, to: 6, amount: 12, tx: b}, expect: *cross, requirement: retry}
  - {client: c2, at: n1, transfer: {from: 1, to: 3, amount: 8, tx: c}, expect: *refused, requirement: retry}
  - {client: r1, at: n1, transfer: {from: 1, to: 1, amount: 1}, expect: {code: 12}, requirement: invalid-request}
  - {client: r1, at: n2, transfer: {from: 1, to: 1, amount: 99}, expect: {code: 12}, requirement: invalid-request}
  - {client: r1, at: n1, transfer: {from: 1, to: 2, amount: 0}, expect: {code: 12}, requirement: invalid-request}
  - {client: r1, at: n2, transfer: {from: 1, to: 2, amount: -1}, expect: {code: 12}, requirement: invalid-request}
  - {client: r1, at: n1, raw: {type: transfer, tx: bad-1, from: "1", to: "11", amount: 1}, expect: {code: 12}, requirement: invalid-request}
  - {client: r1, at: n1, raw: {type: transfer, tx: bad-2, from: "1", to: "0", amount: 1}, expect: {code: 12}, requirement: invalid-request}
  - {client: r1, at: n1, raw: {type: transfer, tx: bad-3, from: "1", to: "02", amount: 1}, expect: {code: 12}, requirement: invalid-request}
  - {client: r1, at: n1, raw: {type: transfer, tx: bad-4, from: "11", to: "1", amount: 1}, expect: {code: 12}, requirement: invalid-request}
  - {client: r1, at: n1, raw: {type: transfer, tx: bad-5, from: "6", to: "7", amount: 1}, expect: {code: 12}, requirement: invalid-request}
  - {client: r1, at: n1, raw: {type: transfer, tx: bad-6, from: "6", to: "1", amount: 1}, expect: {code: 12}, requirement: invalid-request}
  - {client: r1, at: n1, raw: {type: transfer, tx: bad-7, from: "1", to: "6", amount: 1}, expect: {code: 12}, requirement: invalid-request}
  - {client: r1, at: n1, raw: {type: 2PC-PREPARE, tx: bad-8, from: "6", to: "7", amount: 1}, expect: {code: 12}, requirement: invalid-request}
  - {client: r1, at: n1, raw: {type: 2PC-PREPARE, tx: bad-9, from: "1", to: "11", amount: 1}, expect: {code: 12}, requirement: invalid-request}
  - {client: r1, at: n1, raw: {type: balance, account: "6", read: latest}, expect: {code: 12}, requirement: invalid-request}
  - {client: r1, at: n1, raw: {type: balance, account: "6", read: copy}, expect: {code: 12}, requirement: invalid-request}
  - {client: r1, at: n1, raw: {type: balance, account: "11", read: copy}, expect: {code: 12}, requirement: invalid-request}
  - {at: n1, balance: {account: 1}, expect: {account: "1", version: 2, balance: 18}}
finally: {balances: {1: 18, 2: 20, 3: 0, 6: 2, 7: 10}}
limits: {timeout: 10s, start: 30s}
requirements: [posts-after-restart, restored-events, money-conserved, exactly-once]
