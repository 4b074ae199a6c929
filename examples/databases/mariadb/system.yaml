name: mariadb
description: list-append transactions in one MariaDB server
extends: txn-list-append
adapter: ./mariadb.mjs
config:
  isolation: SERIALIZABLE
  keyCount: 5
  consistencyModels: [serializable]
  flags: ""
members:
  ports: [client]
  requires: {mariadbd: apt-get install mariadb-server}
  nonRoot: true
  files:
    my.cnf: |
      [mysqld]
      datadir = {dir}/data
      socket = {dir}/socket
      tmpdir = {dir}
      bind-address = {host}
      port = {port.client}
      skip-name-resolve
      innodb-log-file-size = 8M
      innodb-buffer-pool-size = 32M
    user.sql: |
      CREATE DATABASE IF NOT EXISTS test;
      GRANT ALL ON test.* TO test IDENTIFIED BY '{password}';
  install: mariadb-install-db --defaults-file=my.cnf --skip-test-db
  command: mariadbd --defaults-file=my.cnf --init-file={dir}/user.sql {config.flags}
