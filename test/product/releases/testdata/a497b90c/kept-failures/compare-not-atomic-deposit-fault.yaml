# compare/not-atomic "deposit + fault" (crash after INCRBY balance)
# "touchstone run" fails on this file until the bug is fixed or waived. It computes the serial runs anew.
scenario: "compare deposit + fault"
system: "../../bench/comparing/kinds/redelivery/system.yaml"
seed: 1
revision: 7
generated: true
host: sim
nodes: {count: 1}
trials:
  breaks:
    - {client: c1, at: n1, do: deposit}
  first: crash after INCRBY balance
  wait: 124ms
limits: {patience: 175s}
digest: 9eb38e64bbc048db
