# yaml-language-server: $schema=../../specs/scenario.schema.json
# The vote of the other cluster is long on its way. Meanwhile a client is told the payer's item as if the payment were done, which it is
# in the end: nobody could know that then.
scenario: money that is only held is told as paid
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
