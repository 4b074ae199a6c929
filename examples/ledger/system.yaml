name: ledger
node: {command: [node, ledger.mjs], transport: stdio}
config: {bug: none}
accounts: {alice: 20, bob: 20, carol: 20, dave: 20}
session: seenUpTo
operations:
  pay:
    means: transfer
    rename: {tx: ref, from: payer, to: payee, amount: money.cents, result: status}
    results: {booked: applied, insufficient: refused}
  sheet: {means: balances, rename: {balances: accounts}}
finalRead: sheet
events: [locked, unlocked]
mutualExclusion: {enter: locked, leave: unlocked}
checks: [read-your-writes, causal-order, snapshot-consistency, mutual-exclusion, serializability, money-conservation]
