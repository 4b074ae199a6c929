name: jobs
node: {command: [node, jobs.cjs], transport: stdio}
operations:
  add: {args: {element: unique}}
  read: {weight: 0}
finalRead: read
tolerates: {loss: true, reordering: true}
checks: [invariants]
