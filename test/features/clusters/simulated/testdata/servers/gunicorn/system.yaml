name: gunicorn
extends: g-set
adapter: ../http.mjs
members:
  ports: [client]
  requires: {gunicorn: pip install gunicorn}
  command: gunicorn --workers 2 --bind {listen.client} --pythonpath {folder} service:application
