name: real-replies
operations:
  tree: {http: POST /tree}
  gzip: {http: POST /gzip, headers: {Accept-Encoding: "gzip, deflate, br"}}
  bom: {http: POST /bom}
  latin: {http: POST /latin}
  warm: {http: POST /warming-up, retries: 10, timeout: 5s}
  buy: {http: POST /graphql}
  create: {http: POST /notes, args: {field: {const: name}}, body: {"{field}": Zoë}}
  read: {http: "GET {url}", args: {url: {from: create.headers.location}}}
  export: {}
adapter: ./adapter.mjs
checks: [./rules.mjs]
tolerates: {crashes: false, loss: false}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
