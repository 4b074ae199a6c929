# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader crashes just after an account is credited. The next leader has accepted the credit but not yet applied it.
# It must still allow a transfer that spends that money.
scenario: new leader applies earlier transfers before it serves
system: paxos-bank
nodes: {count: 3}
config: {items: 20, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 5}}}
  - {client: c2, at: n2, do: {transfer: {from: 2, to: 3, amount: 12}}}
faults:
  - {when: {message: transfer_ok, nth: 1}, for: 2s, crash: n1}
  - {when: {message: COMMIT, from: n1}, loss: 1}
  - {when: {message: NEW-VIEW}, delay: 400ms}
checks: [consensus, money-conservation, exactly-once, {serializability: {level: strict-serializable}}]
