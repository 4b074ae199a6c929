name: coupon-reuse
config: {fixed: false}
operations:
  redeem: {http: POST /redeem, args: {code: {const: WELCOME}}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    cache: {use: redis}
