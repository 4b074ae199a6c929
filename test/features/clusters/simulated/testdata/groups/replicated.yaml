name: three-stores
extends: g-set
adapter: ./adapter.mjs
members:
  command: node {folder}/service.mjs
  groups:
    broker: {use: nats, count: 3}
    cache: {use: redis, count: 2}
    db: {use: postgres, schema: ./schema.sql, count: 2}
