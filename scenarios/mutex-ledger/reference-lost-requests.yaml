# yaml-language-server: $schema=../../specs/scenario.schema.json
# A third of c1's transfer requests are lost. c1 times out without knowing the outcome and continues. At the end the
# harness asks the nodes for the outcomes, and no ledger may contain a lost request. Links between nodes are reliable.
scenario: client requests are lost
system: mutex-ledger
seed: 6
config: {initialBalance: 10}
workload: {clients: 3, operations: 40, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
faults:
  - {at: 0ms, loss: 0.33, only: {message: transfer, from: c1}}
limits: {timeout: 1s}
requirements: [outcome-truthful]
