# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 accepts twelve writes while it is isolated and its messages are dropped. Then the links to the other branches
# recover, but their acknowledgments are still lost for a second. They must acknowledge the copies too, or n1 never
# sends the later writes.
scenario: twelve writes wait for retransmission
system: branch-bank
config: {initialBalance: 100}
steps:
  - {fault: {partition: {isolate: n1}, drop: true}, as: split}
  - together:
      - {client: c1, at: n1, do: {deposit: {amount: 5}}, expect: ok}
      - {client: c1, at: n1, do: {deposit: {amount: 5}}, expect: ok}
      - {client: c1, at: n1, do: {withdraw: {amount: 3}}, expect: ok}
      - {client: c1, at: n1, do: {deposit: {amount: 5}}, expect: ok}
      - {client: c1, at: n1, do: {deposit: {amount: 5}}, expect: ok}
      - {client: c1, at: n1, do: {withdraw: {amount: 3}}, expect: ok}
      - {client: c1, at: n1, do: {deposit: {amount: 5}}, expect: ok}
      - {client: c1, at: n1, do: {deposit: {amount: 5}}, expect: ok}
      - {client: c1, at: n1, do: {withdraw: {amount: 3}}, expect: ok}
      - {client: c1, at: n1, do: {deposit: {amount: 5}}, expect: ok}
      - {client: c1, at: n1, do: {deposit: {amount: 5}}, expect: ok}
      - {client: c1, at: n1, do: {withdraw: {amount: 3}}, expect: ok}
      - {client: c2, at: n2, do: {deposit: {amount: 7}}, expect: ok}
  - {fault: {partition: {oneWay: [[n2, n3], [n1]]}, drop: true, for: 1s}}
  - {heal: split}
  - {client: c1, at: n2, do: query, expect: {balance: 135}, requirement: retransmit}
  - {client: c1, at: n3, do: query, expect: {balance: 135}, requirement: retransmit}
finally: {balances: {joint: 135}}
limits: {timeout: 15s}
requirements: [retransmit, replicas-agree]
