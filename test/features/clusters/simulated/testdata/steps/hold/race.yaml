scenario: a top-up runs while a purchase is held
system: ./system.yaml
steps:
  - {when: {message: SET credit}, hold: 400ms}
  - {client: c1, do: buy, background: true, expect: ok}
  - until: {message: SET credit}
  - {client: c2, do: top-up, expect: ok}
