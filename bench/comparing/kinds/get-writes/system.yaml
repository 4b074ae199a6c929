name: get-writes
config: {fixed: false}
operations:
  invite: {http: POST /invite}
  claim: {http: GET /claim, args: {code: {from: invite.body.code}}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    cache: {use: redis}
