name: wallets
members:
  count: 1
  ports: [http]
  env: {HOST: "{host}", PORT: "{port.http}", BUG: "{config.bug}"}
  command: node {folder}/server.mjs
tolerates: {crashes: false}
config: {bug: false}
accounts: {ann: 20, bob: 20, cy: 20}
session: revision
operations:
  pay:
    means: transfer
    http: POST /wallets/{from}/payments
    rename: {tx: ref, from: payer, to: payee, amount: money.cents, result: status}
    results: {booked: applied, short: refused}
  funds: {means: balance, http: "GET /wallets/{id}", rename: {account: id, balance: funds.cents}}
  all: {means: balances, http: GET /wallets, rename: {balances: body, balances.account: id, balances.balance: cents}}
checks: [money-conservation, linearizability]
