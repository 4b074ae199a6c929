name: counters
operations:
  a: {http: POST /a}
  b: {http: POST /b}
  c: {http: POST /c}
  d: {http: POST /d}
  e: {http: POST /e}
  f: {http: POST /f}
tolerates: {crashes: false, loss: false}
members:
  command: node {folder}/server.cjs
  ports: {http: 3000}
  groups: {redis: {use: redis, password: ""}}
