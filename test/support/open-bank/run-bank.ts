import type { BankConfig } from '../../../src/banks/bank/config.js';
import { bank } from '../../../src/banks/bank/system.js';
import type { NodeProgram } from '../../../src/hosts/node-api/program.js';
import { SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../../src/scenario/parse.js';

/** Random partitions, crashes and message loss throughout a workload of 300 operations. */
export const ROUGH_BANK_RUN = {
  workload: { operations: 300, think: { uniform: ['0ms', '100ms'] } },
  network: { delay: { uniform: ['1ms', '10ms'] } },
  faults: [
    {
      for: '20s',
      random: {
        every: { uniform: ['300ms', '1200ms'] },
        of: { crash: 2, partition: 2, loss: 1 },
        for: { uniform: ['100ms', '800ms'] },
      },
    },
  ],
  limits: { timeout: '2s' },
};

/** Returns a scenario in which three nodes run the program. `fields` replace its top-level keys. */
export function bankScenario(program: NodeProgram<BankConfig>, fields: object = {}) {
  const text = JSON.stringify({
    system: 'bank',
    nodes: { count: 3 },
    workload: { operations: 300 },
    network: { delay: { uniform: ['1ms', '5ms'] } },
    ...fields,
  });
  return parseScenario(text, 'bank.yaml', SCENARIO_CONTEXT, { ...bank, program } as never);
}

export function runBank(program: NodeProgram<BankConfig>, fields: object = {}) {
  return checkInSimulation(bankScenario(program, fields));
}
