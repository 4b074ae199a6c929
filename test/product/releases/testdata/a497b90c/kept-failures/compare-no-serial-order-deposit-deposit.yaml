# compare/no-serial-order "deposit + deposit" (at once)
# "touchstone run" fails on this file until the bug is fixed or waived. It computes the serial runs anew.
scenario: "compare deposit + deposit"
system: "../../bench/comparing/kinds/lost-update/system.yaml"
seed: 1
revision: 7
generated: true
host: sim
nodes: {count: 1}
trials:
  races:
    - - {client: c1, at: n1, do: {deposit: {amount: 4}}}
      - {client: c2, at: n1, do: {deposit: {amount: 4}}}
  first: at once
  wait: 128ms
limits: {patience: 90s}
digest: b21c60bd6a7f794f
