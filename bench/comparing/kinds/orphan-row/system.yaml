name: orphan-row
config: {fixed: false}
operations:
  comment: {http: POST /comments, args: {post: 1}}
  remove: {http: DELETE /posts, args: {post: 1}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
