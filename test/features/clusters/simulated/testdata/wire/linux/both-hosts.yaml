limits: {timeout: 10s}
system: ./system.yaml
steps:
  - {wait: 1s}
  - {client: c1, at: n1, do: {say: {word: zero_window}}, expect: {said: ETIMEDOUT}}
  - {client: c1, at: n1, do: {say: {word: connect}}}
  - {client: c1, at: n1, do: {say: {word: linger}}, expect: {said: 0 s}}
  - {client: c1, at: n1, do: {say: {word: connect}}, expect: {said: done}}
  - {fault: {partition: [[n1], [n2]]}, as: cut}
  - {client: c1, at: n1, do: {say: {word: unacknowledged}}, expect: {said: "100"}}
  - {client: c1, at: n1, do: {say: {word: syn_count}}, expect: {said: ETIMEDOUT}}
  - {client: c1, at: n1, do: {say: {word: linger}}, expect: {said: 2 s}}
  - {heal: cut}
  - {client: c1, at: n1, do: {say: {word: create}}}
  - {fault: {crash: n1}, as: down}
  - {heal: down}
  - {wait: 2s}
  - {client: c1, at: n1, do: {say: {word: same_inode}}, expect: {said: "True"}}
