# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer of -5 takes 5 from the recipient, and all totals stay correct. Random workloads never use negative amounts,
# so this scenario has explicit steps.
scenario: negative amount is accepted
system: mutex-ledger
nodes: {run: {mutant: negative-accepted}}
config: {initialBalance: 10}
steps:
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 4}}}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: -5}}}
expect: {fail: [money-conservation/impossible-transfer, protocol/malformed]}
