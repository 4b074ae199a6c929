# yaml-language-server: $schema=../../specs/scenario.schema.json
# Six clients compete for two accounts over slow links, so that most operations overlap.
scenario: six clients contend for two accounts
system: bank
config: {accounts: 2}
workload: {clients: 6, operations: 240, route: any, think: {uniform: [0ms, 100ms]}}
network: {delay: {uniform: [1ms, 20ms]}}
requirements: [consistency, atomic-read, money-conserved, true-order]
