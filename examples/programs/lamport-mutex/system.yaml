name: lamport-mutex
extends: mutex-ledger
adapter: ./adapter.mjs
operations: {read: {}}
members:
  count: 3
  network: shared
  ports: [peer]
  command: python3 {folder}/client.py {number} {each by space:{port.peer}}
  prints:
    enter: '\[clock (?<clock>\d+)\] Entering critical section'
    leave: '\[clock (?<clock>\d+)\] Leaving critical section'
    send: '\[clock (?<clock>\d+)\] Sending (?<type>\w+) to client (?<to>\d+)'
    recv: '\[clock (?<clock>\d+)\] Received (?<type>\w+) from client (?<from>\d+)'
