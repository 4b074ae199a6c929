# A transaction reads from its snapshot, but writes to the latest version. With innodb-snapshot-isolation=ON, which is the
# default from MariaDB 11.6.2, the server aborts such a transaction. "loose" lets older versions ignore the flag.
scenario: MariaDB at REPEATABLE READ loses updates and does not repeat reads
system: ../system.yaml
config:
  isolation: REPEATABLE READ
  consistencyModels: [snapshot-isolation]
  flags: --loose-innodb-snapshot-isolation=OFF
workload: {clients: 8, operations: 1000}
