import { join } from 'node:path';
import { violatedRules } from '../../../../checkers/verdict/expected-verdict.js';
import { inTempDir } from '../../../../test/campaigns/temp-dir.js';
import { SYSTEMS } from '../../../banks/registry.js';
import { formatScenarioDuration } from '../../../hosts/node-api/duration.js';
import { openScenario, SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { openSystemFile } from '../../../run/open-system.js';
import { checkInSimulation } from '../../../run/simulate-in-memory.js';
import { withSeed } from '../../../scenario/overrides.js';
import { parseScenario } from '../../../scenario/parse.js';
import type { Scenario } from '../../../scenario/scenario.js';
import type { ScenarioFields } from '../../../scenario/yaml/writer.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { hashDeliveryOrder } from '../explore/coverage.js';
import { candidateToDocument, candidateToScenario, type ShrinkCandidate } from './candidate.js';
import { extractOperations, freezeMessageOutcomes, freezeRandomFaults } from './freeze.js';
import { formatShrunkScenario, shrinkToFile } from './scenario-file.js';
import { shrink } from './shrink.js';

const open = (name: string): Scenario => openScenario(join(PACKAGE_ROOT, 'scenarios/mutex-ledger', `${name}.yaml`));
const withMutant = (name: string, mutant: string, seed: number): Scenario => {
  const scenario = withSeed(open(name), seed);
  return {
    ...scenario,
    nodes: scenario.nodes.map(({ id }) => ({ id, run: { mutant } })),
    source: { ...(scenario.source as ScenarioFields), nodes: { count: scenario.nodes.length, run: { mutant } } },
  };
};

/** Runs a scenario and converts it to a candidate with explicit operations. */
function candidateOf(scenario: Scenario): ShrinkCandidate {
  const source = scenario.source as Record<string, ScenarioFields>;
  return {
    seed: scenario.seed,
    nodes: scenario.nodes,
    operations: extractOperations(checkInSimulation(scenario).log!),
    inSequence: false,
    network: source.network ?? {},
    faults: (source.faults as unknown as ScenarioFields[]) ?? [],
    config: source.config ?? {},
    limits: source.limits ?? {},
  };
}

const base = { name: 'frozen', system: SYSTEMS['mutex-ledger']! };

describe('freezing', () => {
  test('a crash that the next step heals still ends', () => {
    const steps = [{ wait: '5ms' }, { fault: { crash: 'n1' }, as: 'down' }, { heal: 'down' }, { wait: '5ms' }];
    const scenario = parseScenario(JSON.stringify({ system: 'bank', steps }), 'crash.yaml', SCENARIO_CONTEXT);
    const faults = freezeRandomFaults([], checkInSimulation(scenario).log!);
    expect(faults).toMatchObject([{ at: '5ms', for: '0.000001ms' }]);
  });

  test.each(['reference-contention', 'reference-slow-replies', 'reference-duplicates', 'reference-lost-requests'])(
    '%s: explicit operations reproduce the run exactly',
    (name) => {
      const scenario = withSeed(open(name), 5);
      const { log } = checkInSimulation(scenario);
      const again = checkInSimulation(candidateToScenario(base, candidateOf(scenario)));
      expect(Array.from(again.log!.time)).toEqual(Array.from(log!.time));
      expect(hashDeliveryOrder(again.log!)).toBe(hashDeliveryOrder(log!));
    },
  );

  test('preserves the start time of a single operation', () => {
    const operation = { client: 'c1', at: 'n1', operation: 'balance', arguments: {}, after: 5e6 };
    const { steps } = candidateToDocument(base, {
      ...candidateOf(open('reference-contention')),
      operations: [operation],
    });
    expect(steps).toEqual([{ wait: '5ms' }, { client: 'c1', at: 'n1', do: 'balance' }]);
  });

  test.each(['reference-slow-replies', 'reference-duplicates', 'reference-lost-requests'])(
    '%s: per-message faults reproduce the run without network randomness',
    (name) => {
      const scenario = withSeed(open(name), 5);
      const candidate = candidateOf(scenario);
      const noLag = { ...candidate, network: { ...candidate.network, inbox: '0ms' } };
      const { log } = checkInSimulation(candidateToScenario(base, noLag));
      const faults = freezeMessageOutcomes(log!, 0);
      const again = checkInSimulation(
        candidateToScenario(base, { ...noLag, seed: 77, network: { inbox: '0ms' }, faults }),
      );
      expect(hashDeliveryOrder(again.log!)).toBe(hashDeliveryOrder(log!));
      expect(again.log!.kind.filter((kind) => kind === again.log!.kindOf('relay', 'drop'))).toHaveLength(
        log!.kind.filter((kind) => kind === log!.kindOf('relay', 'drop')).length,
      );
    },
  );

  test("converts a partition's hold on a client message to a delay", () => {
    const scenario = parseScenario(
      `scenario: cut off
system: mutex-ledger
steps:
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}}
network: {inbox: 0ms}
faults:
  - {at: 0ms, for: 40ms, partition: [[c1], [n1]]}
`,
      'cut.yaml',
      SCENARIO_CONTEXT,
    );
    const { log } = checkInSimulation(scenario);
    const faults = freezeMessageOutcomes(log!, 0);
    expect(faults).toEqual([{ when: { message: 'transfer', from: 'c1', to: 'n1', nth: 1 }, delay: '40ms' }]);
    const again = checkInSimulation(candidateToScenario(base, { ...candidateOf(scenario), faults }));
    expect(hashDeliveryOrder(again.log!)).toBe(hashDeliveryOrder(log!));
  });

  test('converts random faults to explicit faults with times', () => {
    const text = `scenario: at random
system: mutex-ledger
workload: {clients: 3, operations: 20}
network: {delay: {exponential: 3ms}}
faults:
  - {at: 0ms, random: {every: 20ms, of: {pause: 1, partition: 1}, for: 10ms}}
`;
    const { log } = checkInSimulation(parseScenario(text, 'random.yaml', SCENARIO_CONTEXT));
    const source = [
      { at: '0ms', random: {} },
      { at: '5ms', pause: 'n1' },
    ];
    const [kept, ...random] = freezeRandomFaults(source, log!);
    expect(kept).toEqual(source[1]);
    expect(random.length).toBeGreaterThan(2);
    expect(random.map(({ at }) => at)).toEqual(random.map((_, i) => `${20 * (i + 1)}ms`));
    expect(random.every((fault) => 'pause' in fault || 'partition' in fault)).toBe(true);
    expect(random.slice(0, -1).every((fault) => fault.for === '10ms')).toBe(true);
  });

  test('formats durations without losing precision', () => {
    expect([0, 1, 1_500_000, 2e6, 12_345_678_901].map(formatScenarioDuration)).toEqual([
      '0ms',
      '0.000001ms',
      '1.5ms',
      '2ms',
      '12345.678901ms',
    ]);
  });
});

describe('shrinking', () => {
  test.each([
    ['reference-contention', 'fork-relinked', 'replica-agreement/fork', 2, 1],
    ['reference-retried-transfer', 'retry-applied-again', 'exactly-once/twice', 1, 1],
  ])(
    'shrinks %s with the mutant %s to a small scenario that still violates %s',
    async (name, mutant, rule, operations, faults) => {
      const scenario = firstFailing(name, mutant, rule);
      const shrunk = (await shrink(scenario, rule))!;
      expect(shrunk.operations).toBeLessThanOrEqual(operations + 1);
      expect(shrunk.faults).toBeLessThanOrEqual(faults);
      expect(shrunk.originalOperations).toBeGreaterThanOrEqual(40);
      const text = formatShrunkScenario(shrunk, scenario);
      const small = parseScenario(text, 'small.yaml', SCENARIO_CONTEXT);
      expect(small.expect).toEqual({ fail: expect.arrayContaining([rule]) });
      expect(checkInSimulation(small).asExpected).toBe(true);
      expect(text.split('\n').length).toBeLessThan(20);
    },
  );

  test('shrinks a run that deliberately names an unknown node', async () => {
    const text = `scenario: unknown recipient
system: snapshot-bank
nodes: {count: 2, run: {mutant: funds-unchecked}}
config: {initialBalance: 10}
steps:
  - {client: c1, at: n1, do: {send: {to: n9, amount: 1}}, expect: fail}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 11}}}
`;
    const scenario = parseScenario(text, 'unknown-recipient.yaml', SCENARIO_CONTEXT);
    expect(await shrink(scenario, 'money-conservation/overdraft')).toMatchObject({
      originalOperations: 2,
      operations: 1,
      faults: 0,
    });
  });

  test('is deterministic', async () => {
    const scenario = firstFailing('reference-original-example', 'stale-replies', 'mutual-exclusion/stale-reply');
    const shrinkOnce = async () => {
      const { evidence, ...shrunk } = (await shrink(scenario, 'mutual-exclusion/stale-reply'))!;
      // Histories have functions, which are never equal.
      return {
        ...shrunk,
        checks: evidence.run.checks,
        trials: evidence.trials.map(({ log: _log, ...trial }) => trial),
      };
    };
    expect(await shrinkOnce()).toEqual(await shrinkOnce());
  });

  test.each([
    ['before the first candidate', 1, 60],
    ['after some progress', 120, 59],
  ])('returns a scenario that still fails if time runs out %s', async (_, timeoutMs, maxOperations) => {
    const rule = 'replica-agreement/fork';
    const scenario = firstFailing('reference-contention', 'fork-relinked', rule);
    let clock = 0;
    const shrunk = (await shrink(scenario, rule, { timeoutMs, now: () => clock++ }))!;
    const { checks } = checkInSimulation(
      parseScenario(formatShrunkScenario(shrunk, scenario), 'a.yaml', SCENARIO_CONTEXT),
    );
    expect(shrunk.timedOut).toBe(true);
    expect(violatedRules(shrunk.evidence.run.checks)).toContain(rule);
    expect(shrunk.operations).toBeLessThanOrEqual(maxOperations);
    expect(violatedRules(checks)).toContain(rule);
  });

  test.each([1, 2])('writes the smallest scenario so far when its signal is aborted, with %i jobs', async (jobs) => {
    const rule = 'replica-agreement/fork';
    const controller = new AbortController();
    let runs = 0;
    const onProgress = () => void (++runs === 40 && controller.abort());
    const failures = [firstFailing('reference-contention', 'fork-relinked', rule)];
    await inTempDir(async (folder) => {
      const file = await shrinkToFile(failures, rule, folder, { jobs, signal: controller.signal, onProgress });
      if ('problem' in file) throw new Error(file.problem);
      expect(file).toMatchObject({ interrupted: true, shrunk: { runs: 40 } });
      expect(file.shrunk.operations).toBeLessThan(file.shrunk.originalOperations);
      expect(violatedRules(checkInSimulation(openScenario(file.path)).checks)).toContain(rule);
    });
  });

  test('an abort during the first run ends shrinking without a file', async () => {
    const rule = 'replica-agreement/fork';
    const controller = new AbortController();
    const failures = [firstFailing('reference-contention', 'fork-relinked', rule)];
    await inTempDir(async (folder) => {
      const file = shrinkToFile(failures, rule, folder, { signal: controller.signal });
      controller.abort();
      expect(await file).toEqual({ rule, problem: 'shrinking was interrupted', interrupted: true });
    });
  });

  test('makes a random fault explicit and names only that one, with or without workers', async () => {
    const source = {
      scenario: 'jobs with pauses, delays',
      system: join(PACKAGE_ROOT, 'src/features/search/session/testdata/leased-jobs/jobs.yaml'),
      nodes: { count: 2 },
      steps: [{ client: 'c1', at: 'n1', do: { add: { element: 1 } } }, { wait: '105ms' }],
      faults: [
        { at: '0ms', for: '1ms', pause: 'n2' },
        { at: '0ms', for: '200ms', delay: { uniform: ['285ms', '295ms'] }, only: { message: 'lease' } },
      ],
    };
    const scenario = parseScenario(JSON.stringify(source), 'jobs.yaml', SCENARIO_CONTEXT, openSystemFile);
    const { document, runs } = (await shrink(scenario, 'invariants/agree'))!;
    expect(document).toMatchObject({
      scenario: 'invariants/agree from jobs with delays',
      faults: [{ delay: expect.any(String) }],
    });
    expect(await shrink(scenario, 'invariants/agree', { jobs: 2 })).toMatchObject({ document, runs });
  });

  test('returns undefined for a run that does not violate the rule', async () => {
    expect(await shrink(open('reference-original-example'), 'mutual-exclusion/overlap')).toBeUndefined();
  });
});

function firstFailing(name: string, mutant: string, rule: string): Scenario {
  for (let seed = 1; seed < 100; seed++) {
    const scenario = withMutant(name, mutant, seed);
    const { checks } = checkInSimulation(scenario);
    if (
      checks.some(({ checker, violations }) => violations.some((violation) => `${checker}/${violation.rule}` === rule))
    )
      return scenario;
  }
  throw new Error(`${mutant} does not fail in ${name}`);
}
