name: h2
description: a set in one server of the Java database H2, which speaks PostgreSQL's protocol
extends: g-set
adapter: ./h2.mjs
tolerates: {crashes: true, powerLoss: false} # a commit is written, but not synced
members:
  ports: [client]
  requires: {java: apt-get install default-jre-headless}
  command: >
    exec java -Xmx256m -Dh2.bindAddress={host} org.h2.tools.Server
    -pg -pgAllowOthers -pgPort {port.client} -baseDir {dir} -ifNotExists
