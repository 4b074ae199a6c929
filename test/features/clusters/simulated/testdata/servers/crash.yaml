scenario: a server crashes and restarts
system: ./gunicorn/system.yaml
workload: {clients: 2, think: 200ms, duration: 2s, calm: all}
faults: [{at: 700ms, for: 500ms, crash: n0}]
