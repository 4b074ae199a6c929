name: go-gorm
operations:
  order: {http: POST /orders, args: {product: 1, customer: 1}}
  product: {http: GET /products/1}
tolerates: {crashes: true, loss: true}
members:
  inheritEnv: [SHOP_BUG]
  command: "{folder}/shop serve"
  ports: [http]
  env: {PORT: "{port.http}"}
  migrate: "{folder}/shop migrate"
  groups:
    db: {use: postgres}
    worker: {command: "{folder}/shop work"}
