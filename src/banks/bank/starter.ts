export function formatBankStarter(command: string): string {
  return `# yaml-language-server: $schema=node_modules/touchstone/specs/scenario.schema.json
# Five clients send transfers and reads to random nodes. The bank may be unavailable during a fault, but never wrong.
scenario: my first scenario
system: bank
nodes:
  count: 3
  run: {command: [${command.split(' ').join(', ')}], transport: stdio}
config: {accounts: 5, initialBalance: 20}
workload: {clients: 5, operations: 80, route: any, think: {uniform: [0ms, 200ms]}}
network: {delay: {exponential: 5ms}}
faults:
  # n1 is cut off, and crashes before it can pass on what it did meanwhile.
  - {at: 500ms, for: 300ms, partition: {isolate: n1}, drop: true}
  - {at: 750ms, for: 500ms, crash: n1}
  - at: 1500ms
    for: 2s
    random: {every: 600ms, for: 400ms, of: {partition: 2, crash: 2, pause: 1, loss: 1, duplicate: 1}}
expect: pass
`;
}
