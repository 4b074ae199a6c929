# yaml-language-server: $schema=../../specs/scenario.schema.json
# An account is credited, and the leader crashes before any follower learns that the transfer was chosen. The next
# leader uses the old balance and refuses two debits, although the account covers both.
scenario: new leader refuses a transfer based on a stale balance
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: refused-by-old-balance}}
config: {items: 20, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 4, to: 1, amount: 10}}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 15}}}
  - together:
      - {client: c2, at: n2, do: {transfer: {from: 2, to: 3, amount: 12}}}
      - {client: c3, at: n3, do: {transfer: {from: 2, to: 3, amount: 12}}}
faults:
  - {when: {message: transfer_ok, nth: 2}, for: 2s, crash: n1}
  - {when: {message: COMMIT, from: n1}, loss: 1}
  - {when: {message: NEW-VIEW, from: n2}, delay: 400ms}
  - {when: {message: NEW-VIEW, from: n3}, delay: 400ms}
checks: [money-conservation, {serializability: {level: strict-serializable}}]
expect: {fail: [money-conservation/refusal, serializability/G-single-realtime]}
