limits: {timeout: 10s}
system: ./system.yaml
steps:
  - {wait: 1s}
  - {client: c1, at: n1, do: {say: {word: create}}}
  - {fault: {crash: n1, for: 100ms}}
  - {wait: 2s}
  - {fault: {disk-full: n1}}
  - {client: c1, at: n1, do: {say: {word: reserved}}, expect: {said: done}}
  - {client: c1, at: n1, do: {say: {word: unreserved}}, expect: {said: ENOSPC}}
  - {fault: {loss: 1}}
  - {client: c1, at: n1, do: {say: {word: connect}}, expect: {said: still waiting}}
