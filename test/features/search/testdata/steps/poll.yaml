system: ./jobs.yaml
nodes: 1
steps:
  - {do: {submit: {}}}
  - {do: {status: {query: {job: {from: submit.id}}}}, expect: {state: done}, retry: 20s}
