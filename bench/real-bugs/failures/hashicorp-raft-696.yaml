# Written from the report. Requests to catch up the absent follower fill a channel, so the last transfer blocks and never clears its flag.
scenario: a leader retries a transfer to an absent follower, is deposed, and is elected again
system: ../../../examples/libraries/hashicorp-raft/system.yaml
seed: 5
host: sim
steps:
  - {until: leader, as: old, others: [a, b]}
  - {fault: {partition: {isolate: a}}, as: absent}
  - {client: c1, at: old, do: {write: {key: 0, value: 1}}}
  - {client: c1, at: old, do: {write: {key: 0, value: 2}}}
  - {client: c1, at: old, do: {write: {key: 0, value: 3}}}
  - {fault: {action: transfer-leadership, on: a}}
  - {fault: {action: transfer-leadership, on: a}}
  - {fault: {partition: {isolate: old}}, as: deposed}
  - {heal: absent}
  - {wait: 12s}
  - {heal: deposed}
  - {wait: 5s}
  - {fault: {action: transfer-leadership, on: old}}
