name: forwarding-ledger
node: {command: [node, forwarding-ledger.mjs], transport: stdio}
accounts: {a: 100, b: 100, c: 100, d: 100, e: 100}
config: {consistency: linearizable}
operations:
  pay: {means: transfer, args: {tx: null}, weight: 3}
  look: {means: balance}
tolerates: {loss: true, reordering: true}
checks: [linearizability, serializability, money-conservation]
