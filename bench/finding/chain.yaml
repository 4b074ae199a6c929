name: chain-store
description: a store of strings under chain replication
node: {command: [node, chain.mjs], transport: stdio}
operations:
  get:
    args: {key: {int: [0, 3]}}
    reply: {required: [value]}
  append:
    args: {key: {int: [0, 3]}, value: {text: ['(', unique, ')']}}
finalRead: get
tolerates: {loss: true, duplication: true, reordering: true, crashes: true}
checks:
  - linearizability: {model: map}
