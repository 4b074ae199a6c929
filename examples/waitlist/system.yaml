name: waitlist
node: {command: [node, waitlist.mjs], transport: stdio}
nodeCounts: [3]
config: {seats: 2, reads: primary, bug: none}
model: ./model.mjs
operations:
  join: {args: {guest: {oneOf: [ann, bob, cy, dee, eve]}}, weight: 2}
  leave: {args: {guest: {oneOf: [ann, bob, cy, dee, eve]}}}
  list: {readOnly: true}
finalRead: list
