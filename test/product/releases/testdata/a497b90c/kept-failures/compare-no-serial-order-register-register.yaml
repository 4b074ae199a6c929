# compare/no-serial-order "register + register" (at once)
# "touchstone run" fails on this file until the bug is fixed or waived. It computes the serial runs anew.
scenario: "compare register + register"
system: "../../bench/comparing/kinds/check-then-insert/system.yaml"
seed: 1
revision: 7
generated: true
host: sim
nodes: {count: 1}
trials:
  races:
    - - {client: c1, at: n1, do: {register: {name: bob}}}
      - {client: c2, at: n1, do: {register: {name: bob}}}
  first: at once
  wait: 136ms
limits: {patience: 90s}
digest: f081291793c519c2
