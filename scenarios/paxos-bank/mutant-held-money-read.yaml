# yaml-language-server: $schema=../../specs/scenario.schema.json
# The prepare request is delayed. Meanwhile a read of the sender's account returns the balance after the transfer. The
# transfer does commit later, but it could still have aborted at the time of the read.
scenario: read returns an uncommitted balance
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: held-money-read}}
config: {items: 20}
steps:
  - {until: settled}
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 4}}}
      - {client: c2, at: n1, do: {balance: {account: 1}}, after: 50ms}
faults:
  - {when: {message: 2PC-PREPARE}, delay: 150ms}
expect: {fail: [money-conservation/balance]}
