# yaml-language-server: $schema=../../specs/scenario.schema.json
# c1 reads c2's deposit at n1, then deposits at n2. n2 lists only its own writes as dependencies, so n3 applies c1's
# deposit before the one that c1 had read.
scenario: dependencies omit the writes of other branches
system: branch-bank
nodes: {run: {mutant: own-writes-only}}
config: {initialBalance: 100}
faults:
  - {when: {message: propagate_deposit, from: n1, to: n3, nth: 1}, delay: 80ms}
steps:
  - {client: c2, at: n1, do: {deposit: {amount: 30}}}
  - {client: c1, at: n1, do: query}
  - {client: c1, at: n2, do: {deposit: {amount: 20}}}
  - {wait: 20ms}
  - {client: c3, at: n3, do: query}
  - {until: settled}
expect: {fail: [causal-delivery/causal, writes-follow-reads/elsewhere]}
