# yaml-language-server: $schema=../../specs/scenario.schema.json
# A follower learns of a transfer two seconds after the other nodes. By its own clock the transfer has expired, so it
# does not apply it.
scenario: follower skips a chosen transfer based on its own clock
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: too-late-by-own-clock}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {wait: 3s}
faults:
  - {when: {message: transfer, from: c1, nth: 1}, for: 2s, pause: n3}
expect: {fail: [exactly-once/everywhere, replica-agreement/final-balances]}
