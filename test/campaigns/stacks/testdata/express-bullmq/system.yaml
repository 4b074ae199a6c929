name: express-bullmq
operations:
  order: {http: POST /orders, args: {product: 1, customer: 1}}
  product: {http: GET /products/1}
tolerates: {crashes: true, loss: true}
members:
  inheritEnv: [SHOP_BUG]
  command: node {folder}/server.js
  ports: [http]
  env: {PORT: "{port.http}"}
  groups:
    db: {use: postgres, schema: ./prisma/migrations/0001_init/migration.sql}
    redis: {use: redis}
    worker: {command: "node {folder}/worker.js", supervised: true}
