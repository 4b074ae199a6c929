# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2 lacks c1's deposit. Instead of waiting, it adds the deposit to its write set. The reply lists the deposit but the
# balance does not include it, and n2 ignores the deposit as a duplicate when it arrives.
scenario: missing write is marked as applied
system: branch-bank
nodes: {run: {mutant: set-marked-not-awaited}}
config: {initialBalance: 100}
network: {delay: {constant: 20ms}}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {client: c1, at: n2, do: query}
  - {until: settled}
expect: {fail: [exactly-once/everywhere, money-conservation/balance, replica-agreement/missing-writes]}
