import type { BankStarter } from '../../system/bank.js';

/** `mix` is that of the workload, in YAML. */
export function createCourseStarter(system: string, mix: string, { usesPaxos = false } = {}): BankStarter {
  const scenario = `# yaml-language-server: $schema=node_modules/touchstone/specs/scenario.schema.json
# Three clients run a random workload while one node is briefly partitioned from the others.
scenario: my first scenario
system: ${system}
${usesPaxos ? 'nodes: {count: 6}\nconfig: {items: 20}' : 'nodes: {count: 3}'}
workload: {clients: 3, operations: 60, mix: ${mix}, amount: [1, 6]}
network: {delay: {exponential: 2ms}}
faults:
  # So short a fault may meet no message, and "optional" allows that.
  - {at: 50ms, for: 50ms, partition: {isolate: n2}, optional: true}
expect: pass
`;
  return { formatScenario: () => scenario, usesPaxos };
}
