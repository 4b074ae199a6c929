name: influxdb
extends: g-set
adapter: ./adapter.mjs
members:
  ports: [client]
  requires: {influxd: apt-get install influxdb}
  files:
    influxdb.conf: |
      reporting-disabled = true
      [meta]
      dir = "{dir}/meta"
      [data]
      dir = "{dir}/data"
      wal-dir = "{dir}/wal"
      [http]
      bind-address = "{listen.client}"
  command: influxd -config influxdb.conf
