name: saga
node: {command: [node, node.mjs], transport: stdio}
accounts: {a1: 20, a2: 20, a3: 20, a4: 20, a5: 20}
config: {consistency: saga, bug: none}
tolerates: {loss: true}
operations:
  transfer: {means: transfer}
  balance: {means: balance}
