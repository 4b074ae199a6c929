import { createTestPlacement } from '../../../test/support/run/placement.js';
import { BANK_SYSTEMS, SYSTEMS } from '../../banks/registry.js';
import { extractOperations } from '../../features/search/shrink/freeze.js';
import { HARNESS } from '../../history/event.js';
import type { History } from '../../history/history.js';
import { parseScenario } from '../../scenario/parse.js';
import type { Scenario } from '../../scenario/scenario.js';
import { SCENARIO_CONTEXT } from '../open-scenario.js';
import { checkInSimulation, runInSimulation } from '../simulate-in-memory.js';
import type { WorkloadContext } from './driver.js';
import { createRequestGenerator } from './requests.js';

const TWO_CLUSTERS = 'nodes: {count: 6}\nconfig: {items: 200, initialBalance: 1000}';

function scenarioOf(system: string, workload: string, rest = '') {
  const text = `scenario: load\nsystem: ${system}\nworkload: {${workload}}\n${rest}`;
  return parseScenario(text, 'load.yaml', SCENARIO_CONTEXT);
}

function check(scenario: Scenario) {
  const { log, verdict } = checkInSimulation(scenario);
  return { log: log!, verdict };
}

function rowsOf(history: History, isWanted: (kind: History['kinds'][number]) => boolean): number[] {
  return Array.from({ length: history.length }, (_, row) => row).filter((row) =>
    isWanted(history.kinds[history.kind[row]!]!),
  );
}

/** Returns the latencies in ms of the completed operations, from their intended and from their actual start. */
function latenciesOf(history: History) {
  return rowsOf(history, ({ v, k }) => v === 'client' && k !== 'invoke')
    .filter((row) => history.processes[history.process[row]!]!.participant !== HARNESS)
    .map((row) => {
      const invoke = history.ref[row]!;
      const since = (start: number) => (history.time[row]! - start) / 1e6;
      return { intended: since(history.body(invoke).intended as number), actual: since(history.time[invoke]!) };
    });
}

test.each(Object.keys(BANK_SYSTEMS))('%s passes a paced workload with a warm-up and a read share', (system) => {
  const rest = SYSTEMS[system]!.groups === undefined ? '' : TWO_CLUSTERS;
  // The bank's first operations wait for an election, and must not use up the clients.
  const workload = `${system === 'bank' ? 'clients: 30, ' : ''}rate: 50, warmup: 200ms, duration: 1s, reads: 30%`;
  const { log, verdict } = check(scenarioOf(system, workload, rest));
  expect(verdict.verdict).toBe('pass');
  const warmedUp = log.kind.indexOf(log.kindOf('run', 'warmed-up'));
  expect([extractOperations(log, warmedUp).length, extractOperations(log).length]).toEqual([10, 60]);
  // A step does not accept `intended`, so shrinking must leave it out.
  expect(extractOperations(log).filter((operation) => 'intended' in operation.arguments)).toEqual([]);
});

test('a seed always produces the same history', () => {
  const scenario = scenarioOf('shard-bank', 'rate: 200, duration: 100ms, crossShard: 50%, keys: zipf', TWO_CLUSTERS);
  const [first, second] = [1, 2].map(() => Buffer.from(runInSimulation(scenario).bytes!));
  expect(first!.equals(second!)).toBe(true);
});

test('a paused leader appears in the tail of the latencies from the intended start', () => {
  const workload = 'clients: 2, rate: 100, operations: 120, crossShard: 0%';
  const pause = 'faults: [{at: 300ms, for: 300ms, pause: leader of g1}]';
  const run = (faults: string) =>
    latenciesOf(check(scenarioOf('paxos-bank', workload, `nodes: {count: 3}\n${faults}`)).log);
  expect(
    run('')
      .slice(20)
      .filter(({ intended }) => intended > 100),
  ).toEqual([]);
  const paused = run(pause);
  expect(paused).toHaveLength(120);
  // Only the two operations in progress see the pause themselves. The others wait for a client.
  expect(paused.filter(({ actual }) => actual > 100)).toHaveLength(2);
  expect(paused.filter(({ intended }) => intended > 100).length).toBeGreaterThan(20);
});

test('clients stop contacting a crashed node', () => {
  const rest = `${TWO_CLUSTERS}\nfaults: [{at: 200ms, crash: n1}]`;
  const { log, verdict } = check(scenarioOf('shard-bank', 'clients: 4, rate: 40, duration: 3s, crossShard: 30%', rest));
  expect(verdict.verdict).toBe('pass');
  expect(
    latenciesOf(log)
      .slice(-30)
      .filter(({ actual }) => actual >= 200).length,
  ).toBeLessThan(3);
  expect(
    extractOperations(log)
      .slice(-30)
      .map(({ at }) => at),
  ).not.toContain('n1');
});

test('a rate that is not reached is a warning, not a failure', () => {
  const { log, verdict } = check(scenarioOf('branch-bank', 'rate: 1000000, warmup: 10ms, duration: 20ms'));
  const warmedUp = log.kind.indexOf(log.kindOf('run', 'warmed-up'));
  const started = extractOperations(log).length - extractOperations(log, warmedUp).length;
  expect(verdict.verdict).toBe('pass');
  expect(verdict.remarks).toContain(`${20_000 - started} operations never started because the rate was not reached`);
});

test.each(['uniform', 'zipf', '{zipf: 3}', 'hotspot'])('the shares hold with keys: %s', (keys) => {
  const { workload } = scenarioOf('paxos-bank', `reads: 0.1, crossShard: 20%, keys: ${keys}`, TWO_CLUSTERS);
  const clusters = [['n1'], ['n2'], ['n3']];
  const clusterOf = (account: unknown) => Math.floor(Number(account) / 100);
  const context = {
    seed: 1,
    nodes: clusters.flat(),
    accounts: Array.from({ length: 300 }, (_, i) => String(i)),
    placement: createTestPlacement(
      ...clusters.map((nodes, i) => ({ nodes, accounts: [`${100 * i}..${100 * i + 99}`] })),
    ),
    operations: SYSTEMS['paxos-bank']!.operations,
    now: () => 0,
  } as unknown as WorkloadContext;
  const { generate } = createRequestGenerator(workload!, context);
  const drawn = Array.from({ length: 5000 }, (_, n) => generate('c1', 0, n).arguments);
  const expectShare = (share: number, isCounted: (args: Record<string, unknown>) => boolean) =>
    expect(Math.abs(drawn.filter(isCounted).length / drawn.length - share)).toBeLessThan(0.02);
  expectShare(0.1, (args) => 'account' in args);
  expectShare(0.2, ({ from, to }) => from !== undefined && clusterOf(from) !== clusterOf(to));
  expect(drawn.filter(({ from, to }) => from !== undefined && from === to)).toEqual([]);
  // The share of accesses that go to the first 10 of 100 accounts.
  const hot = { uniform: 0.1, zipf: 0.565, '{zipf: 3}': 0.996, hotspot: 0.8 }[keys]!;
  for (const first of [0, 100, 200])
    expectShare(hot / 3, ({ from, account = from }) => Number(account) >= first && Number(account) < first + 10);
});

test.each([
  ['mutex-ledger', 'transfer'],
  ['snapshot-bank', 'send'],
])('keys chooses the sending and the receiving node in %s', (system, operation) => {
  const workload = `operations: 200, clients: 1, mix: {${operation}: 1}, keys: hotspot`;
  const { log } = check(scenarioOf(system, workload, 'nodes: {count: 5}'));
  const drawn = rowsOf(log, ({ k }) => k === 'invoke')
    .map((row) => log.body(row))
    .filter((request) => request.do === operation);
  const others = drawn.filter(({ at }) => at !== 'n1');
  expect(drawn).toHaveLength(200);
  // The four other accounts share 20% of the accesses. Uniform keys would give them 80%.
  expect(others.length / drawn.length).toBeLessThan(0.3);
  // Without the sender's 5%, the hot account has 80 of the remaining 95. Uniform keys would give it a quarter.
  expect(others.filter(({ to }) => to === 'n1').length / others.length).toBeGreaterThan(0.7);
  expect(drawn.filter(({ at, to }) => to === at)).toEqual([]);
});

test.each([
  ['paxos-bank', 'operations: 5, duration: 1s', '3:27', 'both operations and duration'],
  ['paxos-bank', 'mix: {transfer: 1}, reads: 5%', '3:32', 'both mix and reads'],
  ['paxos-bank', 'rate: 5, think: 1ms', '3:21', 'both rate and think'],
  ['paxos-bank', 'duration: 0s', '3:22', 'duration cannot be zero'],
  ['paxos-bank', 'reads: 101%', '3:19', 'reads is 101%'],
  ['paxos-bank', 'reads: 10', '3:19', 'reads is 10, which means 1000%'],
  ['paxos-bank', 'reads: 50%, crossShard: 60%', '3:36', 'only 50% are transfers'],
  ['paxos-bank', 'mix: {balance: 1}, crossShard: 1%', '3:43', 'only 0% are transfers'],
  ['paxos-bank', 'crossShard: 1%', '3:24', 'only one cluster'],
  ['paxos-bank', 'keys: {hotspot: {accounts: 0%}}', '3:39', 'both hot accounts and others'],
  ['paxos-bank', 'rate: 0.001, operations: 10000', '3:11', 'takes too long'],
  ['mutex-ledger', 'crossShard: 0%', '3:12', 'mutex-ledger has no shards'],
  ['branch-bank', 'keys: zipf', '3:12', 'only one account'],
  ['mutex-ledger', 'keys: zipf, route: own', '3:24', 'keys already chooses the node'],
  ['snapshot-bank', 'route: sticky', '3:12', 'needs clusters'],
])('%s rejects {%s}', (system, workload, where, message) => {
  expect(() => scenarioOf(system, workload, 'nodes: {count: 3}')).toThrow(new RegExp(`load.yaml:${where}.*${message}`));
});

test('accepts shares that add up to exactly 100%', () => {
  expect(scenarioOf('paxos-bank', 'reads: 90%, crossShard: 10%', TWO_CLUSTERS).workload?.crossShard).toBe(0.1);
});
