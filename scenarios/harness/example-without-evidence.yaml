# yaml-language-server: $schema=../../specs/scenario.schema.json
# One node omits all optional evidence: Ts-Seq, Ts-Seen and clocks. Whatever clients and messages show is still checked.
# Rules about order and clocks are unknown, and no violation is reported.
scenario: node without order evidence runs among reference nodes
system: mutex-ledger
seed: 7
host: nats
nodes:
  count: 3
  n2: {run: {command: [python3, examples/mutex-ledger/python/without_evidence.py]}}
workload: {clients: 3, operations: 45, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}, duplicate: 0.1}
