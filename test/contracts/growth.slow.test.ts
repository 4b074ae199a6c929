/** Checks a run at two sizes, and counts how often the checkers and the verdict read an event's columns. */
import type { History } from '../../src/history/history.js';
import { checkRun } from '../../src/run/check-run.js';
import { SCENARIO_CONTEXT } from '../../src/run/open-scenario.js';
import { recordInSimulation } from '../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../src/scenario/parse.js';

function countReads(keys: object) {
  const scenario = parseScenario(JSON.stringify({ seed: 1, ...keys }), 'a.yaml', SCENARIO_CONTEXT);
  const { log } = recordInSimulation(scenario, Infinity, {});
  let reads = 0;
  const counting: ProxyHandler<object> = {
    get(column, key) {
      reads++;
      const value = Reflect.get(column, key);
      return typeof value === 'function' ? value.bind(column) : value;
    },
  };
  const columns = (['tx', 'ref', 'seq'] as const).map((name) => [name, new Proxy(log[name], counting)]);
  const history: History = Object.assign(log, Object.fromEntries(columns));
  const { verdict } = checkRun(scenario, history).verdict;
  return { verdict, perEvent: reads / log.length };
}

const listedFaults = (count: number, faultOf: (i: number) => object) => ({
  system: 'mutex-ledger',
  config: { initialBalance: 1000 },
  workload: { clients: 3, duration: `${count * 10}ms`, rate: 30 },
  faults: Array.from({ length: count }, (_, i) => ({ at: `${i * 10}ms`, for: '5ms', ...faultOf(i) })),
});

test.each<[string, string, (size: number) => object]>([
  [
    'wrong snapshots',
    'fail',
    (operations) => ({
      system: 'snapshot-bank',
      nodes: { run: { mutant: 'credited-twice' } },
      config: { initialBalance: 1000 },
      workload: { clients: 3, operations, mix: { send: 1, snapshot: 1 } },
    }),
  ],
  ['listed partitions', 'pass', (count) => listedFaults(count, (i) => ({ partition: { isolate: `n${(i % 3) + 1}` } }))],
  ['listed delays', 'pass', (count) => listedFaults(count, () => ({ delay: '1us' }))],
])('the work for each event does not grow with the number of %s', (_, verdict, keysOf) => {
  const small = countReads(keysOf(60));
  const large = countReads(keysOf(600));
  expect(large.verdict).toBe(verdict);
  expect(large.perEvent).toBeLessThan(1.3 * small.perEvent);
});
