name: lazy-store
node: {command: [node, node.mjs], transport: stdio}
operations:
  save: {means: write}
  fetch: {means: read}
checks: [read-your-writes]
