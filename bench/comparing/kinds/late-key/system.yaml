name: late-key
config: {fixed: false}
operations:
  deposit: {http: POST /deposit, args: {key: tx}, headers: {Idempotency-Key: "{key}"}, body: {}, retries: 1, timeout: 3s}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    cache: {use: redis}
