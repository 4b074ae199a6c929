name: clickhouse
extends: g-set
adapter: ./adapter.mjs
members:
  ports: [client]
  requires: {clickhouse-server: apt-get install clickhouse-server}
  files:
    config.xml: |
      <yandex>
        <logger><console>1</console><level>warning</level></logger>
        <listen_host>0.0.0.0</listen_host>
        <http_port>{port.client}</http_port>
        <path>{dir}/data/</path>
        <mark_cache_size>100000000</mark_cache_size>
        <profiles><default/></profiles>
        <quotas><default/></quotas>
        <users><default>
          <password/><networks><ip>::/0</ip></networks><profile>default</profile><quota>default</quota>
        </default></users>
      </yandex>
  command: clickhouse-server --config-file={dir}/config.xml
