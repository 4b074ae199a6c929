name: rabbitmq
extends: g-set
adapter: ./adapter.mjs
members:
  ports: {client: 15672}
  requires: {rabbitmq-server: apt-get install rabbitmq-server}
  path: [/usr/lib/rabbitmq/bin]
  env:
    RABBITMQ_MNESIA_BASE: "{dir}/data"
    RABBITMQ_LOGS: "-"
    RABBITMQ_LOG_BASE: "{dir}"
    RABBITMQ_CONFIG_FILE: "{dir}/rabbitmq.conf"
    RABBITMQ_ENABLED_PLUGINS_FILE: "{dir}/plugins"
  files:
    rabbitmq.conf: "loopback_users = none\n"
    plugins: "[rabbitmq_management].\n"
  command: rabbitmq-server
