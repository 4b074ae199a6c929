# yaml-language-server: $schema=../../specs/scenario.schema.json
# On receipt, a node increments its clock and ignores the message's clock. A busier node runs ahead, so a slower node's
# reply has a lower clock than the message that it answers.
scenario: clock ignores the clocks of received messages
system: mutex-ledger
seed: 1
nodes: {run: {mutant: clock-without-max}}
config: {initialBalance: 1000}
workload: {clients: 3, operations: 40, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
expect: {fail: [lamport-clock/receive]}
