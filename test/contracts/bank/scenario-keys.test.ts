import type { BankConfig } from '../../../src/banks/bank/config.js';
import { bank } from '../../../src/banks/bank/system.js';
import { shrink } from '../../../src/features/search/shrink/shrink.js';
import type { Message } from '../../../src/hosts/node-api/message.js';
import type { NodeProgram } from '../../../src/hosts/node-api/program.js';
import { SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { runInSimulation } from '../../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import type { System } from '../../../src/system/system.js';
import { expectCheckAgrees } from '../../support/run/check-agreement.js';

/** Acknowledges every transfer and moves no money. */
const program: NodeProgram<BankConfig> = (node, { balances }) => ({
  transfer: (request: Message) => node.reply(request, { type: 'transfer_ok', result: 'applied' }),
  read: (request: Message) => node.reply(request, { type: 'read_ok', balances }),
});
const idleBank = { ...bank, name: 'idle-bank', program } as unknown as System;

function scenarioWith(rest: string) {
  const steps = '[{client: c1, at: n1, do: {transfer: {from: a1, to: a2, amount: 3}}}]';
  const text = `scenario: idle\nsystem: idle-bank\nconsistency: eventual\nsteps: ${steps}\n${rest}`;
  return parseScenario(text, 'idle.yaml', SCENARIO_CONTEXT, idleBank);
}

test('"finally" is compared with the final reads, also from the history alone', () => {
  expect(runInSimulation(scenarioWith('finally: {balances: {a1: 20}}')).unmet).toEqual([]);
  const result = runInSimulation(scenarioWith('finally: {balances: {a1: 17}}'));
  expect(result.unmet).toMatchObject([{ summary: expect.stringMatching(/20.*17/) }]);
  expectCheckAgrees(result);
});

test('shrinking keeps the consistency level', async () => {
  const scenario = scenarioWith('');
  const { checker, violations } = runInSimulation(scenario).checks.find(({ verdict }) => verdict === 'fail')!;
  expect((await shrink(scenario, `${checker}/${violations[0]!.rule}`))?.document.config).toEqual({
    consistency: 'eventual',
  });
});
