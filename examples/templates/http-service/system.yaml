# yaml-language-server: $schema=node_modules/touchstone/specs/system.schema.json
name: shop
operations:
  order: {http: POST /orders, args: {reference: unique, item: {oneOf: [hat, mug, pen]}}}
requests: {headers: {Idempotency-Key: "order-{reference}"}, retries: 1}
limits: {patience: 10s} # how long shipping may lag
tolerates: {crashes: true, loss: true}
members:
  count: 2
  ports: [http]
  env: {HOST: "{host}", PORT: "{port.http}"}
  install: &build cd {folder}/src && esbuild api.ts worker.ts --bundle --platform=node --outdir={dir}
  command: node api.js
  groups:
    worker: {install: *build, command: node worker.js}
    broker: {use: nats} # sets NATS_URL and NATS_TOKEN
    db: {use: postgres, schema: ./src/schema.sql} # sets DATABASE_URL
  requires: {esbuild: npm install}
  path: [node_modules/.bin]
