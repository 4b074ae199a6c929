# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2 holds a customer's withdrawal for so long that the customer gives up, and sends it again. The second copy needs a reply of its own.
scenario: the same customer repeats a held request
system: branch-bank
host: sim
config: {initialBalance: 100}
steps:
  - {fault: {partition: {oneWay: [[n1], [n2]]}, for: 3s}}
  - {client: c1, at: n1, deposit: {amount: 40}}
  - {client: c1, at: n2, withdraw: {amount: 120, tx: a}, expect: info}
  - {client: c1, at: n1, query: {}}  # The new session reads the deposit too.
  - {client: c1, at: n2, withdraw: {amount: 120, tx: a}, expect: {result: applied, balance: 20}, requirement: every-copy}
finally: {balances: {joint: 20}}
limits: {timeout: 2s}
