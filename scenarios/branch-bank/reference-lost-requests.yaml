# yaml-language-server: $schema=../../specs/scenario.schema.json
# Some of c1's requests and some replies to it are lost. c1 times out without knowing the outcome and starts a new
# session. At the end the harness asks the branches for the outcomes, and they must agree.
scenario: requests and replies are lost
system: branch-bank
seed: 7
config: {initialBalance: 10}
workload: {clients: 3, operations: 48, mix: {deposit: 3, withdraw: 4, query: 4}, amount: [1, 5], route: any}
network: {delay: {exponential: 5ms}}
faults:
  - {at: 0ms, loss: 0.3, only: {from: c1}}
  - {at: 0ms, loss: 0.3, only: {message: deposit_ok, to: c1}}
limits: {timeout: 1s}
requirements: [outcome-truthful, exactly-once]
