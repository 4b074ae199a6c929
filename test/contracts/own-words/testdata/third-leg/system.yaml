name: ledger
extends: bank
node: {command: [node, node.mjs], transport: stdio}
operations:
  split:
    means: post
