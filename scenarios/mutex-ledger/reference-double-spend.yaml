# yaml-language-server: $schema=../../specs/scenario.schema.json
# Three clients of n1 each transfer 4 of its 10 while n1 cannot enter the critical section. n1 must queue all three and
# check each against the balance that the previous one left, so exactly one is refused. It must still answer a read.
scenario: clients of one node spend the same money
system: mutex-ledger
config: {initialBalance: 10, holdMs: 20}
steps:
  - {fault: {partition: {isolate: n1}, for: 300ms}}
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n2, amount: 4}}, expect: {anyOf: [ok, refused]}, requirement: queued-transfers}
      - {client: c2, at: n1, do: {transfer: {to: n2, amount: 4}}, expect: {anyOf: [ok, refused]}, requirement: queued-transfers}
      - {client: c3, at: n1, do: {transfer: {to: n2, amount: 4}}, expect: {anyOf: [ok, refused]}, requirement: queued-transfers}
      - {client: c4, at: n1, do: balance, expect: ok, requirement: local-balance}
      - {client: c5, at: n2, do: {transfer: {to: n3, amount: 1}}, expect: ok}
finally: {balances: {n1: 2, n2: 17, n3: 11}}
limits: {timeout: 10s}
requirements: [queued-transfers, refusal]
