# yaml-language-server: $schema=../../specs/scenario.schema.json
# One node is a Python program written only from the specs. It must interoperate with the reference nodes. It needs
# nats-py (pip install -r examples/mutex-ledger/python/requirements.txt) and must be run from the repository root.
scenario: Python node runs among reference nodes
system: mutex-ledger
seed: 7
host: nats
nodes:
  count: 3
  n2: {run: {command: [python3, examples/mutex-ledger/python/node.py]}}
workload: {clients: 3, operations: 45, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}, duplicate: 0.1}
