name: ledger
node: {command: [node, node.mjs], transport: stdio}
accounts: {alice: 20, bob: 20, carol: 20}
config: {bug: false}
session: seenUpTo
operations:
  pay:
    means: transfer
    rename: {tx: ref, from: payer, to: payee, amount: money.cents, result: status}
    results: {booked: applied, insufficient: refused}
  split:
    means: post
    replyType: pay_ok
    rename: {tx: ref, legs: lines, legs.account: acct, result: status}
    results: {booked: applied, insufficient: refused}
  sheet: {means: balances, rename: {balances: accounts}}
finalRead: sheet
checks: [read-your-writes, serializability, money-conservation]
