# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two customers withdraw concurrently at different branches, together more than the balance. Both succeed, and the third
# branch ends up with a negative balance. This is a limitation of the protocol, not a bug in a branch, so it is reported
# as a warning. It is a violation only with the option strict.
scenario: concurrent withdrawals overdraw the account
system: branch-bank
config: {initialBalance: 100}
steps:
  - {fault: {partition: [[n1], [n2]]}, as: split}
  - together:
      - {client: c1, at: n1, do: {withdraw: {amount: 100}}, as: first, expect: {result: applied}, requirement: refusal}
      - {client: c2, at: n2, do: {withdraw: {amount: 80}}, as: second, expect: {result: applied}, requirement: refusal}
  - {heal: split}
  - {client: c1, at: n3, do: query}
  - {client: c2, at: n3, do: query}
  - {client: c3, at: n3, do: query, expect: {balance: -80}, requirement: apply-remote}
  - {client: c3, at: n1, do: {withdraw: {amount: 1}}, expect: refused, requirement: refusal}
finally: {balances: {joint: -80}}
requirements: [apply-remote, refusal]
