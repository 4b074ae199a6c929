# yaml-language-server: $schema=../../specs/scenario.schema.json
# Three clients send transfers continuously over links with a delay of a few milliseconds. Nodes must enter the critical
# section one at a time and in request order, and all three chains must agree at the end. `npm start` runs this
# scenario.
scenario: three clients contend for the ledger
system: mutex-ledger
seed: 7
config: {initialBalance: 10}
workload: {clients: 3, operations: 60, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
requirements: [mutual-exclusion, clocks-increase, chain-links, chains-agree, money-conserved, exactly-once, progress]
