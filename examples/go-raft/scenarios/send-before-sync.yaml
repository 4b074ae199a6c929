# The leader never resends an entry that a follower has acknowledged, so the follower must still have it after a crash.
scenario: a follower crashes just after it acknowledges an entry
system: lin-kv
host: sim
nodes: {count: 3}
steps:
  - {until: {event: lead}}
  - {wait: 500ms}
  - {fault: {when: {message: MsgAppResp}, for: 10ms, crash: sender}}
  - {client: c1, at: n0, do: {write: {key: 1, value: 1}}, background: true}
  - {wait: 1s}
  - {client: c2, at: n1, do: {write: {key: 1, value: 2}}, expect: ok}
  - {client: c2, at: n2, do: {read: {key: 1}}, expect: ok}
