import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { RECORDED_SCENARIO_CONTEXT } from '../../run/open-scenario.js';
import { runInSimulation } from '../../run/simulate-in-memory.js';
import { parseScenario } from '../../scenario/parse.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { totalMoneyOverTime } from './money-totals.js';

test.each([
  ['stays level if every debit has its credit', 'shard-bank/mutant-gaps-passed-over', [200]],
  ['stays level while money is in transit', 'snapshot-bank/mutant-token-late', [200]],
  ['follows the reported balance, not the amount', 'snapshot-bank/mutant-credited-twice', [200, 210]],
  ['falls if money never arrives', 'snapshot-bank/mutant-debit-without-send', [200, 190]],
])('the total %s', (_, scenario, totals) => {
  const file = `scenarios/${scenario}.yaml`;
  const text = readFileSync(join(PACKAGE_ROOT, file), 'utf8');
  const { log } = runInSimulation(parseScenario(text, file, RECORDED_SCENARIO_CONTEXT));
  expect(totalMoneyOverTime(log!).map(([, total]) => total)).toEqual(totals);
});
