# yaml-language-server: $schema=../../specs/scenario.schema.json
# The replies to an applied transfer and to a refused one are lost, and the node restarts before the retries arrive. It
# must have recovered both outcomes, and must change nothing.
scenario: clients retry after the node has restarted
system: shard-bank
nodes: {count: 1}
config: {items: 20}
steps:
  - {fault: {loss: 1, only: {message: transfer_ok}}, as: replies-lost}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, background: true}
  - {until: {message: transfer_ok, to: c1}}
  - {fault: {partition: {oneWay: [[c1], [n1]]}}, as: first-retry-held}
  - {client: c2, at: n1, do: {transfer: {from: 3, to: 4, amount: 15}}, background: true}
  - {until: {message: transfer_ok, to: c2}}
  - {fault: {partition: {oneWay: [[c2], [n1]]}}, as: second-retry-held}
  - {heal: replies-lost}
  - {fault: {crash: n1}, as: down}
  - {heal: down}
  - {until: leader of g1}
  - {client: c3, at: n1, do: {transfer: {from: 5, to: 3, amount: 10}}, expect: {result: applied}}
  - {heal: first-retry-held}
  - {heal: second-retry-held}
finally: {balances: {1: 9, 2: 11, 3: 20, 4: 10}}
limits: {timeout: 20s, start: 30s}
requirements: [retry]
