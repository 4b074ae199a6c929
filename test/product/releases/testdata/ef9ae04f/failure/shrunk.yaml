# read-your-writes/stale-read: c2 read balance 1001 at n2. The write set in the reply lacks n1:2, c2's own
# withdrawal c2-1 (amount 1), which n1 had acknowledged.
# Found by touchstone explore in "branch-bank with a late message type, late messages, pauses, isolation after a
# message, bursts" with seed 1, and shrunk from 92 operations to 3 operations and 1 fault. This scenario runs in
# simulation and expects the violation. Once the bug is fixed, change it to expect: pass.
scenario: read-your-writes/stale-read from branch-bank with partitions
system: branch-bank
seed: 1
host: sim
revision: 8
generated: true
nodes: {count: 2, run: {mutant: reads-not-held}}
steps:
  - together:
      - {client: c1, at: n1, after: 10ms, do: {deposit: {amount: 1}}}
      - {client: c2, at: n1, after: 30ms, do: {withdraw: {amount: 1}}}
      - {client: c2, at: n2, after: 60ms, do: query}
network: {inbox: 0ms}
faults:
  - {when: {message: propagate_deposit_ok, since: 7ms, nth: 1}, for: 50ms, partition: {isolate: receiver}, drop: false}
limits: {timeout: 600ms, patience: 150s}
expect: {fail: [read-your-writes/stale-read]}
