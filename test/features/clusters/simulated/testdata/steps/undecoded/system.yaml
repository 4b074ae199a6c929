name: wallet
adapter: ./adapter.mjs
operations:
  pay: {args: {ref: unique}}
  audit: {readOnly: true, weight: 0}
finalRead: audit
checks: [./rules.mjs]
tolerates: {crashes: true, loss: true}
limits: {patience: 3s}
members:
  ports: [http]
  env: {PORT: "{port.http}"}
  command: node {folder}/app.cjs
  groups:
    db:
      ports: [sql]
      nonRoot: true
      url: mysql://test:{password}@{address.sql}/test?compress=true # Compressed traffic is not decoded.
      exports: {DATABASE_URL: "{url}"}
      files:
        my.cnf: |
          [mysqld]
          datadir = {dir}/data
          socket = {dir}/socket
          tmpdir = {dir}
          bind-address = {host}
          port = {port.sql}
          skip-name-resolve
          innodb-log-file-size = 8M
          innodb-buffer-pool-size = 32M
        user.sql: |
          CREATE DATABASE IF NOT EXISTS test;
          GRANT ALL ON test.* TO test IDENTIFIED BY '{password}';
          CREATE TABLE IF NOT EXISTS test.payments (ref int PRIMARY KEY);
          CREATE TABLE IF NOT EXISTS test.wallet AS SELECT 0 AS total;
      install: mariadb-install-db --defaults-file=my.cnf --skip-test-db
      command: mariadbd --defaults-file=my.cnf --init-file={dir}/user.sql
      ready: ready for connections
