name: store
node: {command: [node, node.mjs], transport: stdio}
operations:
  get: {args: {key: {int: [1, 3]}}, errors: {20: {value: null}}}
  put: {args: {key: {int: [1, 3]}, value: unique}}
checks: [{linearizability: {model: register}}]
