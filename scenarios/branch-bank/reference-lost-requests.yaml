# yaml-language-server: $schema=../../specs/scenario.schema.json
# Some requests of c1 are lost on their way, and some answers on their way back. c1 cannot know whether its money moved,
# gives up and goes on as somebody who knows nothing; at the end the branches are asked, and must agree.
scenario: requests and answers get lost
system: branch-bank
seed: 7
config: {initialBalance: 10}
workload: {clients: 3, operations: 48, mix: {deposit: 3, withdraw: 4, query: 4}, amount: [1, 5], route: any}
network: {delay: {exponential: 5ms}}
faults:
  - {at: 0ms, loss: 0.3, only: {from: c1}}
  - {at: 0ms, loss: 0.3, only: {message: deposit_ok, to: c1}}
limits: {timeout: 300ms, settle: 10s}
