# The order of BullMQ's own events differs between a race and the serial runs.
name: chained-jobs
operations:
  visit: {http: POST /visits}
tolerates: {crashes: false, loss: false}
members:
  command: node {folder}/server.js
  ports: [http]
  env: {PORT: "{port.http}"}
  groups: {db: {use: postgres, schema: ./schema.sql}, redis: {use: redis}}
