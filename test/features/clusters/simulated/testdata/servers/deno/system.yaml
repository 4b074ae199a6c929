name: deno
extends: g-set
adapter: ../http.mjs
members:
  ports: [client]
  requires: {deno: conda install -c conda-forge deno}
  command: deno run --allow-all --no-config --unstable-kv {folder}/service.mjs {port.client}
