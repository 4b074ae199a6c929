system: ./system.yaml
nodes: 1
steps:
 - {pay: {from: alice, to: bob, amount: 5}, expect: {result: applied}}
 - {pay: {from: alice, to: bob, amount: 50}, expect: {status: insufficient}}
 - {pay: {from: alice, to: bob, amount: 50}, expect: refused}
 - {split: {legs: [{account: alice, change: -2}, {account: bob, change: 1}, {account: carol, change: 1}]}}
 - {sheet: {}, expect: {balances.alice: 13, accounts.bob: 26}}
finally: {balances: {alice: 13}}
emits: [{message: pay, having: {seenUpTo: 1, ref: c1-2}}]
