name: three-stores
extends: g-set
adapter: ./adapter.mjs
members:
  command: node {folder}/service.mjs
  groups:
    broker: {use: nats}
    cache: {use: redis}
    db: {use: postgres, schema: ./schema.sql}
