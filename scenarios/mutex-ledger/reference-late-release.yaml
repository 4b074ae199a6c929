# yaml-language-server: $schema=../../specs/scenario.schema.json
# All nodes request at once. n1 enters first and is refused, and its RELEASE to n3 is held for three seconds. n3 has
# every reply and gets two releases from n2 in the meantime, but it must wait for n1's. Nothing may expire n1's request.
scenario: release arrives three seconds late
system: mutex-ledger
config: {initialBalance: 10}
steps:
  - {fault: {partition: [[n1], [n2], [n3]], for: 300ms}}
  - {fault: {partition: {oneWay: [[n1], [n3]]}, only: {message: RELEASE}, for: 3s}}
  - {fault: {duplicate: 1, only: {message: RELEASE, from: n2}}}
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n2, amount: 50}}, expect: refused, requirement: refusal}
      - {client: c2, at: n2, do: {transfer: {to: n1, amount: 2}}, expect: ok}
      - {client: c3, at: n3, do: {transfer: {to: n1, amount: 3}}, expect: ok}
      - {client: c2, at: n2, do: {transfer: {to: n3, amount: 1}}, expect: ok}
finally: {balances: {n1: 15, n2: 7, n3: 8}}
limits: {timeout: 15s}
requirements: [mutual-exclusion, release]
