name: wallet
adapter: ./adapter.mjs
config: {autocommit: 1}
operations:
  pay: {args: {ref: unique}}
  audit: {readOnly: true, weight: 0}
finalRead: audit
checks: [./rules.mjs]
compare: true
tolerates: {crashes: true, loss: true}
limits: {patience: 3s}
members:
  ports: [http]
  env: {PORT: "{port.http}", AUTOCOMMIT: "{config.autocommit}"}
  command: node {folder}/app.cjs
  groups:
    # The dump is from MySQL 9.6, with its collations and definers.
    db: {use: mariadb, user: ann, password: 'it''s a \ "$1"#@', schema: ./initdb}
