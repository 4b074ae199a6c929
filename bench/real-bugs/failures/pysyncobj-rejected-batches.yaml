# progress/unrecovered: the cluster did not recover from a fault within 30 s (members.timeout). The adapter last
# failed in a read at n0: the request timed out.
# Kept by touchstone explore. "touchstone run" fails on this file until the bug is fixed.
scenario: progress/unrecovered from pysyncobj with partitions
system: "../../../examples/libraries/pysyncobj/system.yaml"
seed: 4
host: sim
revision: 3
nodes: {count: 3}
config: {compactAfter: 5000, batchBytes: 256, fork: true, heartbeatSeconds: 0.1, reconnectSeconds: 0.5}
steps:
  - together:
      - {client: c5, at: n1, after: 152.777396ms, do: {cas: {key: 0, from: 1, to: 2}}}
      - {client: c6, at: n2, after: 373.563859ms, do: {cas: {key: 0, from: 3, to: 2}}}
      - {client: c3, at: n2, after: 796.827674ms, do: {cas: {key: 0, from: 3, to: 2}}}
      - {client: c1, at: n0, after: 872.616982ms, do: {cas: {key: 0, from: 1, to: 3}}}
      - {client: c4, at: n0, after: 965.996139ms, do: {cas: {key: 0, from: 0, to: 0}}}
      - {client: c6, at: n2, after: 1101.618164ms, do: {cas: {key: 0, from: 1, to: 1}}}
      - {client: c1, at: n0, after: 1122.566087ms, do: {write: {key: 0, value: 3}}}
      - {client: c6, at: n2, after: 1374.41838ms, do: {cas: {key: 0, from: 0, to: 3}}}
      - {client: c4, at: n0, after: 1488.982466ms, do: {write: {key: 0, value: 4}}}
      - {client: c1, at: n0, after: 1561.902067ms, do: {write: {key: 0, value: 3}}}
      - {client: c3, at: n2, after: 1742.148396ms, do: {cas: {key: 0, from: 1, to: 3}}}
      - {client: c4, at: n0, after: 2003.448268ms, do: {cas: {key: 0, from: 1, to: 0}}}
      - {client: c2, at: n1, after: 2185.952962ms, do: {cas: {key: 0, from: 2, to: 4}}}
      - {client: c3, at: n2, after: 2225.930652ms, do: {cas: {key: 0, from: 4, to: 0}}}
      - {client: c6, at: n2, after: 2278.296919ms, do: {cas: {key: 0, from: 0, to: 4}}}
      - {client: c1, at: n0, after: 2710.739696ms, do: {cas: {key: 0, from: 4, to: 2}}}
      - {client: c4, at: n0, after: 2743.226219ms, do: {write: {key: 0, value: 0}}}
      - {client: c2, at: n1, after: 2881.818982ms, do: {write: {key: 0, value: 1}}}
      - {client: c5, at: n1, after: 2904.276449ms, do: {cas: {key: 0, from: 1, to: 1}}}
      - {client: c4, at: n0, after: 2933.811041ms, do: {cas: {key: 0, from: 1, to: 3}}}
      - {client: c1, at: n0, after: 3131.671165ms, do: {cas: {key: 0, from: 0, to: 3}}}
      - {client: c2, at: n1, after: 3132.962871ms, do: {cas: {key: 0, from: 0, to: 3}}}
      - {client: c5, at: n1, after: 3275.987075ms, do: {cas: {key: 0, from: 2, to: 2}}}
      - {client: c1, at: n0, after: 3405.452076ms, do: {write: {key: 0, value: 0}}}
      - {client: c5, at: n1, after: 3605.112307ms, do: {write: {key: 0, value: 4}}}
      - {client: c3, at: n2, after: 5794.409152ms, do: {cas: {key: 1, from: 0, to: 0}}}
      - {client: c4, at: n0, after: 5799.063909ms, do: {write: {key: 1, value: 4}}}
      - {client: c6, at: n2, after: 5951.151ms, do: {write: {key: 1, value: 2}}}
      - {client: c1, at: n0, after: 7240.949626ms, do: {cas: {key: 1, from: 1, to: 0}}}
      - {client: c3, at: n2, after: 7664.323442ms, do: {cas: {key: 1, from: 2, to: 4}}}
      - {client: c6, at: n2, after: 7701.435236ms, do: {write: {key: 1, value: 3}}}
      - {client: c1, at: n0, after: 8273.729691ms, do: {cas: {key: 1, from: 1, to: 0}}}
      - {client: c4, at: n0, after: 8423.724907ms, do: {write: {key: 1, value: 0}}}
      - {client: c2, at: n1, after: 8493.80809ms, do: {cas: {key: 1, from: 4, to: 2}}}
      - {client: c2, at: n1, after: 9725.040745ms, do: {cas: {key: 1, from: 0, to: 1}}}
      - {client: c5, at: n1, after: 9964.968091ms, do: {write: {key: 1, value: 3}}}
      - {client: c4, at: n0, after: 10236.92969ms, do: {cas: {key: 1, from: 3, to: 2}}}
      - {client: c1, at: n0, after: 10252.296121ms, do: {cas: {key: 1, from: 0, to: 2}}}
      - {client: c6, at: n2, after: 11282.636327ms, do: {cas: {key: 1, from: 4, to: 4}}}
      - {client: c2, at: n1, after: 11418.387873ms, do: {cas: {key: 1, from: 4, to: 0}}}
      - {client: c5, at: n1, after: 11711.43448ms, do: {cas: {key: 1, from: 4, to: 1}}}
      - {client: c1, at: n0, after: 12183.424684ms, do: {cas: {key: 1, from: 1, to: 0}}}
      - {client: c3, at: n2, after: 12973.895525ms, do: {cas: {key: 1, from: 4, to: 3}}}
      - {client: c5, at: n1, after: 13364.571399ms, do: {cas: {key: 2, from: 3, to: 0}}}
      - {client: c4, at: n0, after: 14213.175436ms, do: {cas: {key: 2, from: 1, to: 2}}}
      - {client: c3, at: n2, after: 14742.597273ms, do: {cas: {key: 2, from: 2, to: 0}}}
      - {client: c2, at: n1, after: 15087.214782ms, do: {cas: {key: 2, from: 2, to: 2}}}
      - {client: c6, at: n2, after: 15178.817378ms, do: {cas: {key: 2, from: 4, to: 3}}}
  - {wait: 30518ms}
faults:
  - {at: 2ms, for: 1107ms, partition: {isolate: n1}, drop: false}
  - {at: 2114ms, for: 2212ms, partition: {isolate: n2}, drop: false}
  - {at: 3768ms, for: 2057ms, partition: {isolate: n0}, drop: false}
  - {at: 4583ms, for: 1575ms, partition: {isolate: n1}, drop: false}
  - {at: 5005ms, for: 1488ms, partition: {isolate: n1}, drop: false}
  - {at: 6595ms, for: 1025ms, partition: {isolate: n1}, drop: false}
  - {at: 6850ms, for: 1043ms, partition: {isolate: n1}, drop: false}
  - {at: 8304ms, for: 1907ms, partition: {isolate: n0}, drop: false}
  - {at: 9486ms, for: 1601ms, partition: {isolate: n1}, drop: false}
  - {at: 9998ms, for: 1928ms, partition: {isolate: n1}, drop: false}
tolerates: {powerLoss: false}
stalls: off
limits: {patience: 30s, timeout: 1000ms}
expect: pass
kept: {rule: progress/unrecovered, nearby: 14}
