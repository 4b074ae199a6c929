system: branch-bank
workload: {clients: 3, operations: 30}
network: {delay: 6s}
checks: [default, {read-your-writes: {optional: true}}]
