name: documents
adapter: ../http-adapter.mjs
operations:
  edit: {args: {doc: {int: [1, 500]}}}
  tag: {args: {doc: {int: [1, 500]}}}
  share: {args: {doc: {int: [1, 500]}}}
  comment: {args: {doc: {int: [1, 500]}}}
  publish: {args: {doc: {int: [1, 500]}}}
  retract: {args: {doc: {int: [1, 500]}}}
checks: [./rules.mjs]
limits: {patience: 5s}
members:
  ports: [http]
  env: {PORT: "{port.http}"}
  command: node {folder}/app.mjs
