# The second upload has the same ID, and would replace a job that was lost.
name: one-thumbnail
adapter: ../blocking-pop/adapter.mjs
operations:
  upload: {args: {id: {const: 1}}}
  list: {readOnly: true, weight: 0}
finalRead: list
checks: [../blocking-pop/rules.mjs]
tolerates: {crashes: true, loss: false}
limits: {patience: 5s}
members:
  count: 1
  ports: [http]
  env: {PORT: "{port.http}"}
  command: node {folder}/../blocking-pop/app.mjs api
  groups:
    queue: {use: redis}
    worker: {command: "node {folder}/../blocking-pop/app.mjs worker"}
