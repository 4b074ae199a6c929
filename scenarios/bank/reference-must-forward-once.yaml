# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each node in turn can send but hears no other node, and gets one transfer. The client does not retry, so no other request can explain
# it if the transfer is applied after a definite error.
scenario: a forwarded transfer gets no answer
system: bank
host: sim
config: {accounts: 5, initialBalance: 20}
steps:
  - {wait: 2s}  # Time to elect a leader, if the bank has one.
  - {fault: {partition: {oneWay: [[n2, n3], [n1]]}, drop: true}, as: deaf-n1}
  - {client: c1, at: n1, raw: {type: transfer, tx: t1, from: a1, to: a5, amount: 1}}
  - {heal: deaf-n1}
  - {wait: 2s}
  - {client: c4, at: n1, transfer: {from: a4, to: a5, amount: 1}}
  - {client: c4, at: n1, read: {}}
  - {fault: {partition: {oneWay: [[n1, n3], [n2]]}, drop: true}, as: deaf-n2}
  - {client: c2, at: n2, raw: {type: transfer, tx: t2, from: a2, to: a5, amount: 2}}
  - {heal: deaf-n2}
  - {wait: 2s}
  - {client: c4, at: n2, transfer: {from: a4, to: a5, amount: 1}}
  - {client: c4, at: n2, read: {}}
  - {fault: {partition: {oneWay: [[n1, n2], [n3]]}, drop: true}, as: deaf-n3}
  - {client: c3, at: n3, raw: {type: transfer, tx: t3, from: a3, to: a5, amount: 3}}
  - {heal: deaf-n3}
  - {wait: 2s}
  - {client: c4, at: n3, transfer: {from: a4, to: a5, amount: 1}}
  - {client: c4, at: n3, read: {}}
limits: {timeout: 12s}
requirements: [forwarded-errors]
