name: existing-service
adapter: ./adapter.mjs
operations: {ask: {}}
checks: [./rules.mjs]
config: {addresses: exported}
tolerates: {crashes: false, loss: false}
members:
  ports: [http]
  env: {PORT: "{port.http}", ADDRESSES: "{config.addresses}"}
  command: node {folder}/service.mjs
  migrate:
    - echo migrated >step
    - psql "$DATABASE_URL" -c "INSERT INTO log (step) VALUES ('$(cat step)')"
  groups:
    nats: {use: nats, user: app, password: &odd "it's \"$odd\" \\{x}@/#%"}
    cache_2: {use: redis, user: app, password: *odd, database: 3}
    shop-db:
      use: postgres
      user: Shop user
      password: *odd
      schema: ./initdb
      migrate: psql -c "INSERT INTO log (step) VALUES ('own')"
