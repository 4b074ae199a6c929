system: ./system.mjs
workload: {operations: 60, clients: 4}
