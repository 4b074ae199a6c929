name: minio
extends: g-set
adapter: ./adapter.mjs
members:
  count: 4
  ports: {client: 9000}
  requires: {minio: conda install -c conda-forge minio-server}
  env: {MINIO_CI_CD: 1} # allows a drive on the root disk
  command: minio server --address :9000 {each by space:http://{address.client}{dir}/drive}
