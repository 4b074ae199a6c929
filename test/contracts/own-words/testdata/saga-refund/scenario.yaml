system: ./system.yaml
network: {delay: 20ms}
faults:
  - {when: {message: refund, nth: 1}, loss: 1}
  - {when: {message: refund_done, nth: 1}, loss: 1}
steps:
  - {client: c1, at: n2, do: {transfer: {from: a2, to: a3, amount: 1}}}
  - together:
      - {client: c1, at: n2, do: {transfer: {from: a1, to: a5, amount: 7}}, expect: fail}
      - {client: c2, at: n2, after: 20ms, do: {balance: {account: a1}}, expect: {balance: 13}}
