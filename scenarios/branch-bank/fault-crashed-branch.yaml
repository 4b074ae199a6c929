# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2 crashes and restarts. It stores nothing on disk, so it starts from the initial balance and reuses the ID of its
# first write. The other branches ignore the new write as a duplicate. The protocol does not tolerate crashes.
scenario: branch crashes and loses its state
system: branch-bank
host: sim
config: {initialBalance: 100}
network: {delay: {constant: 5ms}}
faults:
  - {at: 200ms, for: 50ms, crash: n2}
steps:
  - {client: c1, at: n2, do: {deposit: {amount: 30}}, expect: {balance: 130}}
  - {wait: 400ms}
  - {client: c2, at: n2, do: query, expect: {balance: 100}}
  - {client: c3, at: n2, do: {deposit: {amount: 20}}, expect: {balance: 120}}
limits: {settle: 3s}
expect: {fail: [exactly-once/identity, money-conservation/balance]}
