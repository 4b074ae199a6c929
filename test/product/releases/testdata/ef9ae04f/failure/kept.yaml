# read-your-writes/stale-read: c2 read balance 1001 at n2. The write set in the reply lacks n1:2, c2's own
# withdrawal c2-1 (amount 1), which n1 had acknowledged.
# Kept by touchstone explore. "touchstone run" fails on this file until the bug is fixed.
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
expect: pass
kept: {rule: read-your-writes/stale-read, nearby: 60}
digest: 5986e13b85985efb
