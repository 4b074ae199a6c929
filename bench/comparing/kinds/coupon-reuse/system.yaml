name: coupon-reuse
config: {fixed: false}
operations:
  redeem: {http: POST /redeem, args: {code: {const: WELCOME}}}
tolerates: {crashes: false, loss: false} # the fix closes the race, but a fault can still separate its writes
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    cache: {use: redis}
