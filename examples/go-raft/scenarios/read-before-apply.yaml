# n0 and n1 miss a write in turn, and then get a read. At least one of them is a follower.
scenario: a follower gets a read before the latest write
system: lin-kv
host: sim
nodes: {count: 3}
steps:
  - {until: {event: lead}}
  - {client: c1, at: n2, do: {write: {key: 1, value: 1}}, expect: ok}
  - {fault: {loss: 100%, only: {message: MsgApp, to: n0}}, as: n0-lags}
  - {client: c1, at: n2, do: {write: {key: 1, value: 2}}, expect: ok}
  - {client: c2, at: n0, do: {read: {key: 1}}, background: true}
  - {wait: 300ms}
  - {heal: n0-lags}
  - {fault: {loss: 100%, only: {message: MsgApp, to: n1}}, as: n1-lags}
  - {client: c1, at: n2, do: {write: {key: 1, value: 3}}, expect: ok}
  - {client: c3, at: n1, do: {read: {key: 1}}, background: true}
  - {wait: 300ms}
  - {heal: n1-lags}
