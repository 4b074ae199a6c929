name: wallet
accounts: {ann: 50, bob: 50, cy: 50, di: 50}
session: seen
operations:
  pay:
    nats: wallet.pay
    means: transfer
    rename: {tx: ref, amount: cents, result: status}
    results: {booked: applied, insufficient: refused}
  sheet: {nats: wallet.sheet, means: balances, rename: {balances: accounts}}
finalRead: sheet
tolerates: {crashes: false, loss: false}
members:
  count: 3
  command: node {folder}/locked-wallet.mjs
  env: {NAME: "{name}"}
  ready: ready
  groups: {broker: {use: nats}}
  prints: {locked: '^locked', unlocked: '^unlocked'}
mutualExclusion: {enter: locked, leave: unlocked}
checks: [read-your-writes, causal-order, snapshot-consistency, mutual-exclusion, serializability, money-conservation]
