# There are no reads before the end, because a read may return a write that WAIT never confirms, and that is then lost.
# The sentinels take over ten seconds to demote the old primary, and the workload outlasts that.
scenario: Redis keeps the writes that WAIT confirmed on every replica
system: ../system.yaml
config: {wait: true}
workload: {clients: 6, think: 40ms, duration: 25s, mix: {add: 1}}
faults:
  - {at: 3s, for: 6s, partition: {isolate: leader}}
