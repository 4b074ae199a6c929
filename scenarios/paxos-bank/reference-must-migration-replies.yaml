# yaml-language-server: $schema=../../specs/scenario.schema.json
# Account 1 moves from g1 to g2. Its old owner then redirects requests, repeats the outcome to a retry, and aborts another migration that
# names the account. An invalid migration gets error 12.
scenario: replies to migrations, and redirects
system: paxos-bank
nodes: {count: 2}
config: {items: 10, clusters: 2, heartbeatMs: 100, patienceMs: 500}
steps:
  - {wait: 4s}
  - {at: n1, transfer: {from: 1, to: 2, amount: 3}, expect: {result: applied}}
  - {client: r1, at: n1, raw: {type: migrate, accounts: ["1"], from: g1, to: g2}, expect: {code: 12}, requirement: invalid-migration}
  - {client: r1, at: n1, raw: {type: migrate, tx: bad, accounts: ["1"], from: g2, to: g1}, expect: {code: 12}, requirement: invalid-migration}
  - {client: r1, at: n1, raw: {type: migrate, tx: bad, accounts: ["1"], from: g1, to: g9}, expect: {code: 12}, requirement: invalid-migration}
  - {client: r1, at: n1, raw: {type: migrate, tx: bad, accounts: ["1"], from: g1, to: g1}, expect: {code: 12}, requirement: invalid-migration}
  - {client: r1, at: n1, raw: {type: migrate, tx: bad, accounts: ["1", "1"], from: g1, to: g2}, expect: {code: 12}, requirement: invalid-migration}
  - {client: r1, at: n1, raw: {type: migrate, tx: bad, accounts: ["1", "11"], from: g1, to: g2}, expect: {code: 12}, requirement: invalid-migration}
  - {client: r1, at: n1, raw: {type: migrate, tx: bad, accounts: [], from: g1, to: g2}, expect: {code: 12}, requirement: invalid-migration}
  - {at: n1, migrate: {accounts: [1], from: g1, to: g2, tx: m1}, expect: {result: moved}}
  - {until: settled}
  - {at: n1, migrate: {accounts: [1], from: g1, to: g2, tx: m1}, expect: {result: moved}, requirement: migration-retry}
  - {client: r1, at: n1, raw: {type: outcome, tx: m1}, expect: {anyOf: [{outcome: applied}, {code: 10}]}, requirement: migration-retry}
  - {client: r1, at: n1, raw: {type: transfer, tx: t, from: "1", to: "2", amount: 1}, expect: &moved {code: 11, owners.1: g2}, requirement: redirect}
  - {client: r1, at: n1, raw: {type: balance, account: "1", read: linearizable}, expect: *moved, requirement: redirect}
  - {client: r1, at: n1, raw: {type: balance, account: "1", read: eventual}, expect: *moved, requirement: redirect}
  - {client: r1, at: n1, raw: {type: migrate, tx: m2, accounts: ["2", "1"], from: g1, to: g2}, expect: {code: 14, owners.1: g2}, requirement: migration-aborted}
  - {at: n2, balance-linearizable: {account: 1}, expect: {version: 1, balance: 7}, requirement: migration-state}
  - {at: n1, transfer: {from: 2, to: 1, amount: 1}, expect: {result: applied}}
finally: {balances: {1: 8, 2: 12}}
limits: {timeout: 10s, start: 30s}
