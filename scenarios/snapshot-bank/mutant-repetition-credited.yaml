# yaml-language-server: $schema=../../specs/scenario.schema.json
# The network delivers a transfer twice, and n2 credits it both times.
scenario: duplicate transfer is credited twice
system: snapshot-bank
nodes: {count: 2, run: {mutant: repetition-credited}}
network: {duplicate: 1}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
  - {until: settled}
  - {client: c2, at: n2, do: balance}
expect: {fail: [money-conservation/credit]}
