# The server listens before the worker has declared its queue.
name: slow-worker
operations:
  visit: {http: POST /visits}
tolerates: {crashes: false, loss: false}
members:
  command: cd {folder} && ../venv/bin/gunicorn app:web --bind {listen.http} --threads 4
  ports: [http]
  groups:
    redis: {use: redis}
    worker: {command: "cd {folder} && ../venv/bin/celery --app app.jobs worker --concurrency 1"}
