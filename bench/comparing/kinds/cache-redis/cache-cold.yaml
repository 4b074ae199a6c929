scenario: "compare reprice + show"
# The race of the derived scenario, without a first read that fills the cache.
system: ./system.yaml
seed: 1
host: sim
nodes: {count: 1}
trials:
  races:
    - - {client: c1, at: n1, do: {reprice: {price: 22}}}
      - {client: c2, at: n1, do: show}
    - - {client: c1, at: n1, do: {reprice: {price: 20}}}
      - {client: c2, at: n1, do: show}
  reads:
    - {client: c1, at: n1, do: show}
  wait: 127ms
limits: {patience: 90s}
