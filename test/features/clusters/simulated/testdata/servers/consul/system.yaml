name: consul
extends: g-set
adapter: ./adapter.mjs
members:
  count: 3
  ports: {client: 8500}
  requires: {consul: conda install -c conda-forge consul}
  command: >
    consul agent -server -bootstrap-expect {count} -node {name} -data-dir {dir} -client 0.0.0.0
    -hcl disable_update_check=true {others by space:-retry-join {host}}
