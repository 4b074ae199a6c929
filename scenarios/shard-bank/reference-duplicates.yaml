# yaml-language-server: $schema=../../specs/scenario.schema.json
# Every message arrives twice, including the client's requests, and the copies may be reordered. Each transfer must be
# prepared, applied or aborted only once.
scenario: every request and message arrives twice
system: shard-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
network: {duplicate: 1, delay: {exponential: 2ms}, order: any}
steps:
  - {until: leader of g1, as: sender}
  - {until: leader of g2, as: receiver}
  - {fault: {duplicate: 1, only: {from: c1}}}
  - {client: c1, at: sender, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {client: c1, at: sender, do: {transfer: {from: 1, to: 11, amount: 2, via: receiver}}}
  - {client: c1, at: sender, do: {transfer: {from: 1, to: 11, amount: 20, via: receiver}}}
  - {client: c1, at: receiver, do: {transfer: {from: 11, to: 1, amount: 3, via: sender}}}
  - {client: c1, at: sender, do: {balance: {account: 1}}}
checks: [default, {serializability: {level: strict-serializable}}]
limits: {timeout: 20s, start: 30s}
requirements: [retry, exactly-once, tolerated-faults]
