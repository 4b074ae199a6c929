# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two transfers go between the same accounts in opposite directions. Each cluster locks its sender for one of them and
# never reports that it cannot prepare the other.
scenario: two clusters deadlock on opposite transfers
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: refusal-kept-back}}
config: {items: 20}
steps:
  - {until: settled}
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 4}}}
      - {client: c2, at: n4, do: {transfer: {from: 11, to: 1, amount: 3}}}
  - {wait: 3s}
faults:
  - {when: {message: 2PC-PREPARE}, delay: 20ms}
limits: {settle: 3s}
expect: {fail: [progress/unsettled]}
