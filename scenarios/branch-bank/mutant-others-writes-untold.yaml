# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2's balance includes c1's deposit, but the write set in its reply lists only n2's own writes. The balance is correct,
# but the listed writes do not explain it.
scenario: reply omits the writes of other branches
system: branch-bank
nodes: {run: {mutant: others-writes-untold}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {until: settled}
  - {client: c1, at: n2, do: query}
expect: {fail: [money-conservation/balance, read-your-writes/stale-read]}
