name: books
node: {command: [node, node.mjs], transport: stdio}
accounts: {alice: 20, bob: 20, carol: 20, fees: 0}
config: {bug: none}
session: seen
operations:
  book:
    means: post
    rename: {legs: lines, legs.account: acct, legs.change: delta, result: status}
    results: &results {booked: applied, insufficient: refused}
  pay: {means: transfer, rename: {from: payer, to: payee, amount: money.cents, result: status}, results: *results}
  top_up: {means: deposit, rename: {account: acct, amount: cents, result: status}, results: *results}
  cash_out: {means: withdraw, rename: {account: acct, amount: cents, result: status}, results: *results}
  statement: {means: balance, rename: {account: acct, balance: cents}}
  sheet: {means: balances, rename: {balances: accounts}}
checks: [read-your-writes, snapshot-consistency, serializability, money-conservation]
