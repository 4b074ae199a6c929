# read-your-writes/stale-read: c1 read balance 1000 at n1. The write set in the reply lacks n2:1, c1's own
# withdrawal c1-1 (amount 1), which n2 had acknowledged.
# Kept by touchstone explore. "touchstone run" fails on this file until the bug is fixed.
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
expect: pass
kept: {rule: read-your-writes/stale-read, nearby: 60}
digest: 17ed1279d11035c6
