# compare/no-serial-order "book + book" (at once)
# "touchstone run" fails on this file until the bug is fixed or waived. It computes the serial runs anew.
scenario: "compare book + book"
system: "../../http-service/system.yaml"
seed: 1
revision: 6
generated: true
host: sim
nodes: {count: 1}
given: [login]
config: {booking: racy}
trials:
  races:
    - - {client: c1, at: n1, do: {book: {seat: 1}}}
      - {client: c2, at: n1, do: {book: {seat: 1}}}
  first: at once
  wait: 128ms
limits: {patience: 1s}
digest: f84105d06beb8eb6
