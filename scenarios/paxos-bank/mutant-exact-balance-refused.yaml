# yaml-language-server: $schema=../../specs/scenario.schema.json
# A client transfers an account's entire balance, and the transfer is refused.
scenario: transfer of the whole balance is refused
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: exact-balance-refused}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 10}}}
expect: {fail: [money-conservation/refusal]}
