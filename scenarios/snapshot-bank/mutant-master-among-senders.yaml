# yaml-language-server: $schema=../../specs/scenario.schema.json
# Transfers from n1 and n3 are waiting, and n2 is asked to receive from a random channel. Sometimes, and always when the
# channels are empty, it picks the observer, which has no channel, and crashes.
scenario: random receive picks a channel that does not exist
system: snapshot-bank
nodes: {count: 3, run: {mutant: master-among-senders}}
config: {manual: true}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 1}}}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 1}}}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 1}}}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 1}}}
  - {client: c3, at: n3, do: {send: {to: n2, amount: 1}}}
  - {client: c3, at: n3, do: {send: {to: n2, amount: 1}}}
  - {client: c3, at: n3, do: {send: {to: n2, amount: 1}}}
  - {client: c3, at: n3, do: {send: {to: n2, amount: 1}}}
  - {client: c2, at: n2, do: receive}
  - {client: c2, at: n2, do: receive}
  - {client: c2, at: n2, do: receive}
  - {client: c2, at: n2, do: receive}
  - {client: c2, at: n2, do: receive}
  - {client: c2, at: n2, do: receive}
  - {client: c2, at: n2, do: receive}
  - {client: c2, at: n2, do: receive}
  - {client: c2, at: n2, do: balance}
  - {client: c2, at: n2, do: receive}
  - {client: c2, at: n2, do: balance}
expect: {fail: [progress/silent, progress/unanswered, protocol/died]}
