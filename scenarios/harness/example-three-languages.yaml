# yaml-language-server: $schema=../../specs/scenario.schema.json
# Three independent implementations maintain one ledger: the reference node, a Python node and a Go node. Build the Go
# node first:
# go build -C examples/mutex-ledger/go -o mutex-ledger
scenario: nodes in three languages share one ledger
system: mutex-ledger
seed: 3
host: nats
nodes:
  count: 3
  n2: {run: {command: [python3, examples/mutex-ledger/python/node.py]}}
  n3: {run: {command: [examples/mutex-ledger/go/mutex-ledger]}}
workload: {clients: 3, operations: 45, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}, duplicate: 0.1}
