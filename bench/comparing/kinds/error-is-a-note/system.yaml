name: error-is-a-note
config: {fixed: false}
operations:
  upload: {http: PUT /avatar}
members:
  command: node {folder}/server.cjs
  ports: {http: 3000}
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups: {redis: {use: redis, password: ""}}
