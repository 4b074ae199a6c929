name: job-before-commit
config: {fixed: false}
operations:
  order: {http: POST /orders}
tolerates: {crashes: false, loss: false} # the fix closes the race, but a fault can still separate its writes
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
    cache: {use: redis}
    worker: {command: "node {folder}/worker.cjs"}
