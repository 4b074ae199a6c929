# read-your-writes/stale-read: c1 read balance 1000 at n1. The write set in the reply lacks n2:1, c1's own
# withdrawal c1-1 (amount 1), which n2 had acknowledged.
# Found by touchstone explore in "branch-bank with a long outage, frozen leaders, moving partitions, pauses
# after a message, bursts" with seed 384397837, and shrunk from 154 operations to 2 operations and 1 fault. This
# scenario runs in simulation and expects the violation. Once the bug is fixed, change it to expect: pass.
scenario: read-your-writes/stale-read from branch-bank with delays
system: branch-bank
seed: 1
host: sim
revision: 9
generated: true
nodes: {count: 2, run: {mutant: reads-not-held}}
steps:
  - {client: c1, at: n2, do: {withdraw: {amount: 1}}}
  - {client: c1, at: n1, do: query}
network: {inbox: 0ms}
faults:
  - {when: {message: propagate_withdraw, from: n2, to: n1, nth: 1}, delay: 1ms}
limits: {timeout: 1200ms, patience: 150s}
expect: {fail: [read-your-writes/stale-read]}
