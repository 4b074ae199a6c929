name: django-celery
operations:
  order: {http: POST /orders, args: {product: 1, customer: 1}}
  product: {http: GET /products/1}
tolerates: {crashes: true, loss: true}
members:
  inheritEnv: [SHOP_BUG]
  command: cd {folder} && venv/bin/gunicorn config.wsgi --bind {listen.http} --workers 2
  ports: [http]
  migrate: cd {folder} && venv/bin/python manage.py migrate
  groups:
    db: {use: postgres}
    redis: {use: redis}
    worker:
      command: cd {folder} && venv/bin/celery --app config worker --concurrency 1 --beat --schedule {dir}/schedule
      supervised: true
