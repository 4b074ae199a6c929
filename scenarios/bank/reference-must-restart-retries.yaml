# yaml-language-server: $schema=../../specs/scenario.schema.json
# Transfers with IDs beyond ASCII are applied or refused, and all nodes crash, twice. A retry must still get the first result, although
# the refused transfer is covered by then.
scenario: retries after restarts
system: bank
config: {accounts: 5, initialBalance: 20}
steps:
  - {wait: 2s}  # Time to elect a leader, if the bank has one.
  # A bank may fail a request, so this one is sent several times.
  - {at: n1, transfer: {from: a1, to: a2, amount: 25, tx: too-much}}
  - {at: n1, transfer: {from: a1, to: a2, amount: 25, tx: too-much}}
  - {at: n1, transfer: {from: a1, to: a2, amount: 25, tx: too-much}}
  - {at: n1, transfer: {from: a3, to: a1, amount: 9, tx: überweisung-€€€-1}}
  - {at: n1, transfer: {from: a4, to: a5, amount: 2, tx: überweisung-€€€-2}}
  - {fault: {crash: [n1, n2, n3]}, as: first}
  - {heal: first}
  - {wait: 2s}
  - {at: n1, transfer: {from: a1, to: a2, amount: 25, tx: too-much}, expect: {anyOf: [refused, fail, info]}, requirement: retry}
  - {at: n2, transfer: {from: a5, to: a3, amount: 3}}
  - {fault: {crash: [n1, n2, n3]}, as: second}
  - {heal: second}
  - {wait: 2s}
  - {at: n1, transfer: {from: a3, to: a1, amount: 9, tx: überweisung-€€€-1}}
  - {at: n3, read: {}}
requirements: [retry, durable]
