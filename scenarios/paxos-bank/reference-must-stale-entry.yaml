# yaml-language-server: $schema=../../specs/scenario.schema.json
# An isolated leader proposes two transfers. The next leader puts one of its own in the first slot, which spends the money of the second.
# The third leader finds that second entry and must re-propose it. Every node must skip it, and its retry must be refused.
scenario: entry of a deposed leader is chosen after its account has changed
system: paxos-bank
nodes: {count: 3}
config: {items: 10, heartbeatMs: 100, patienceMs: 500}
steps:
  - {wait: 4s}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {partition: [[old], [a, b]], drop: true}, as: apart}
  - {client: r1, at: old, raw: {type: transfer, tx: s, from: "3", to: "4", amount: 1}, background: true}
  - {wait: 50ms}
  - {client: r2, at: old, raw: {type: transfer, tx: t, from: "1", to: "2", amount: 9}, background: true}
  - {until: leader of g1, among: [a, b], as: new}
  - {fault: {partition: [[c1], [old]], drop: true}}
  - {client: c1, at: new, transfer: {from: 1, to: 5, amount: 8}}
  - {fault: {crash: new}, as: down}
  - {heal: apart}
  - {wait: 5s}
  - {client: c2, at: old, transfer: {from: 1, to: 2, amount: 9, tx: t}}
  - {heal: down}
limits: {timeout: 5s, start: 30s}
requirements: [skip-stale-entry]
