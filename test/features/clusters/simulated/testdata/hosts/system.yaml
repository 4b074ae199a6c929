name: checkout
adapter: ./adapter.mjs
operations: {pay: {}}
checks: [./rules.mjs]
config: {client: python3 client.py}
members:
  ports: {http: 80}
  command: cd {folder} && python3 server.py {config.client}
  groups:
    provider:
      hosts: [api.payments.test]
      ports: {https: 443}
      command: python3 {folder}/provider.py {tls.cert} {tls.key}
  startOrder: [provider]
