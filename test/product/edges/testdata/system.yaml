name: notes
node: {command: [node, notes.mjs], transport: stdio}
config: {bug: none}
operations:
  note: {means: add, args: {ref: tx}, rename: {element: entry}, weight: 3}
  notes: {means: read, rename: {value: all}}
finalRead: notes
checks: [set, ./once.mjs]
