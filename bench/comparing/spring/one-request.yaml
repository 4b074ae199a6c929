system: ./system.yaml
steps:
  - {client: c1, at: n1, do: {add-product: {name: hat, price: 3, stock: 10}}, expect: {status: 201}}
