name: rails-sidekiq
operations:
  order: {http: POST /orders, args: {product: 1, customer: 1}}
  product: {http: GET /products/1}
tolerates: {crashes: true, loss: true}
members:
  inheritEnv: [SHOP_BUG]
  command: cd {folder} && puma --environment production --bind tcp://{listen.http}
  ports: [http]
  migrate: cd {folder} && rake db:migrate db:seed RAILS_ENV=production
  groups:
    db: {use: postgres}
    redis: {use: redis}
    worker: {command: "cd {folder} && sidekiq --environment production", supervised: true}
