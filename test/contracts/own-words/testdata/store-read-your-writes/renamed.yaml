name: lazy-store
node: {command: [node, node.mjs], transport: stdio}
operations:
  save: {means: write, args: {key: {oneOf: [a, b]}, value: unique}}
  fetch: {means: read, args: {key: {oneOf: [a, b]}}}
checks: [read-your-writes]
