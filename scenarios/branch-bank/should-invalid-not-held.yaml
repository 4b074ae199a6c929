# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2 lacks c1's deposit until c1 has got its errors.
scenario: an invalid request is not held
system: branch-bank
nodes: {count: 2}
steps:
  - {fault: {partition: {oneWay: [[n1], [n2]]}}, as: split}
  - {at: n1, deposit: {amount: 1}, expect: ok}
  - {at: n2, deposit: {amount: 0}, expect: {code: 12}, requirement: invalid-not-held}
  - {at: n2, withdraw: {amount: -1}, expect: {code: 12}, requirement: invalid-not-held}
  - heal: split
limits: {timeout: 3s}
