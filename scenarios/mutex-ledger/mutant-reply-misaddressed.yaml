# yaml-language-server: $schema=../../specs/scenario.schema.json
# A REPLY has the request number in in_reply_to instead of the message ID. The requester cannot match it to its request,
# so it never enters.
scenario: REPLY has the wrong in_reply_to
system: mutex-ledger
nodes: {run: {mutant: reply-misaddressed}}
config: {initialBalance: 10}
steps:
  - {client: c1, at: n1, do: balance}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}}
limits: {timeout: 1s}
expect: {fail: [mutual-exclusion/stuck, progress/unanswered, protocol/reply]}
