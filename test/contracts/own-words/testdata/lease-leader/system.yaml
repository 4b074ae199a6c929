name: lease-election
node: {command: [node, elect.mjs], transport: stdio}
config: {bug: false}
operations:
  status: {readOnly: true}
events: [lead, resign]
roles: {leader: {gained: lead, lost: resign}}
mutualExclusion: {enter: lead, leave: resign, lease: true, token: term}
tolerates: {crashes: true, loss: true}
checks: [mutual-exclusion]
