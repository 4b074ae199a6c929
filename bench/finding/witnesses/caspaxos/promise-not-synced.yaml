scenario: an acceptor loses power between two promises and their accepts
system: lin-kv
host: sim
nodes: {count: 3}
steps:
  - {client: c1, at: n0, do: {write: {key: 0, value: 1}}}
  - {fault: {partition: [[n0], [n2]], drop: true}}
  - {fault: {delay: 200ms, only: {message: accept}}}
  - {client: c1, at: n0, do: {cas: {key: 0, from: 1, to: 2}}, background: true}
  - {wait: 30ms}
  - {client: c2, at: n2, do: {cas: {key: 0, from: 1, to: 3}}, background: true}
  - {wait: 30ms}
  - {fault: {crash: n1, for: 10ms}}
  - {wait: 1s}
