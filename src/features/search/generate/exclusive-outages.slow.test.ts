import { join } from 'node:path';
import { SYSTEMS } from '../../../banks/registry.js';
import { openSystemFile } from '../../../run/open-system.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { createStallSites } from '../../simulators/stalls/sites.js';
import { CRASHES_IN_STALLS, EXCLUSIVE_OUTAGES } from './exclusive-outages.js';
import { countFailoverLines } from './failover-lines.js';
import { drawRunBasis, generateWithFaults } from './generate.js';
import { measureProfile } from './pilot.js';
import { generateWithIngredients } from './plans.js';
import { assumeMemberProfile, type SystemProfile } from './profile.js';
import { createPilotScenario, searchSetupsOf } from './setups.js';

const system = openSystemFile(join(PACKAGE_ROOT, 'examples', 'databases', 'etcd', 'system.yaml'));
const setups = searchSetupsOf(system);
const pilot = createPilotScenario(system, setups[0]!, {}, true);
const exclusiveNames = [...EXCLUSIVE_OUTAGES, CRASHES_IN_STALLS].map(({ name }) => name);

function generate(kinds: string[], shape: Partial<SystemProfile['shape']> = {}, scaleMs = 2000, longStallSeeds = 0) {
  const assumed = assumeMemberProfile(true, kinds, true);
  const profile: SystemProfile = {
    ...assumed,
    scaleMs,
    connections: [['n0', 'n1']],
    failoverLines: { 'became candidate': 1 },
    shape: { ...assumed.shape, ...shape },
  };
  return Array.from({ length: 40 }, (_, seed) =>
    generateWithFaults(drawRunBasis({ pilot, setups, profile }, seed), { wantsLongStalls: seed < longStallSeeds }),
  );
}

const KINDS = ['crash', 'pause', 'partition', 'delay', 'power-loss', 'slow-sync'];

test('members get every exclusive outage that needs no message type, and triggers on what they show', () => {
  const runs = generate(KINDS, { exclusiveShare: 1 }, 2000, 4);
  const used = runs.flatMap(({ ingredients }) => ingredients);
  expect(exclusiveNames.filter((name) => !used.includes(name))).toEqual(['a blocked message type', 'outdated nodes']);
  const faults = JSON.stringify(runs.map(({ scenario }) => scenario.faults));
  for (const key of ['prints', 'silence', 'connect', 'stall']) expect(faults).toContain(`"${key}"`);
});

test('nodes without a failover are cut off under load, while the others restart or their messages are late', () => {
  const setups = searchSetupsOf(SYSTEMS.bank!);
  const pilot = createPilotScenario(SYSTEMS.bank!, setups[0]!);
  const measured = measureProfile(pilot);
  const listSources = (failoverMessages: string[]) => {
    const shape = { ...measured.shape, exclusiveShare: 1 };
    const profile = { ...measured, messages: { grant: 1 }, failoverMessages, shape };
    return Array.from({ length: 40 }, (_, seed) => generateWithIngredients({ pilot, setups, profile }, seed))
      .filter(({ ingredients }) => ingredients.includes('outdated nodes'))
      .map(({ scenario }) => JSON.stringify(scenario.source));
  };
  const sources = listSources([]).join();
  expect(sources).toMatch(/"isolate":"(n\d)"},"drop":\w+},{"at":"\w+","for":"[\w.]+","crash":\[(?![^\]]*\1)/);
  expect(sources).toMatch(/"oneWay":\[\["(n\d)"\][^}]*}[^}]*},{[^}]*"only":{"from":"n\d","to":"\1"}/);
  expect(sources).toContain('"contend":true');
  expect(listSources(['vote'])).toEqual([]);
});

test.each([250, 60_000])(
  'with failovers of %d ms, an episode includes the load and the faults of its exclusive outage',
  (scaleMs) => {
    const runs = generate(['partition'], { exclusiveShare: 1 }, scaleMs).filter(
      ({ scenario }) => scenario.workload!.episodes,
    );
    expect(runs.filter(({ ingredients }) => ingredients.includes('requests to two leaders'))).not.toEqual([]);
    for (const { workload, faults } of runs.map(({ scenario }) => scenario)) {
      const episodeOf = (time: number) => workload!.episodes!.findIndex((end) => time < end);
      const lulls = workload!.periods?.filter((_, i, periods) => periods[i + 1]?.readers) ?? [];
      for (const { from } of lulls)
        expect(episodeOf(from)).toBe(
          episodeOf(workload!.periods!.find((next) => next.readers && next.from > from)!.to - 1),
        );
      const starts = faults.flatMap(({ trigger }) => ('at' in trigger ? trigger.at : []));
      for (const { from, to } of lulls) expect(starts.filter((at) => from <= at && at < to)).toHaveLength(1);
    }
  },
);

test('members that fail over get fewer seeds without faults', () => {
  const listCalmSeeds = (hasLeader: boolean) =>
    Array.from({ length: 10 }, (_, seed) => seed).filter((seed) => {
      const profile = assumeMemberProfile(hasLeader, KINDS, true);
      return generateWithIngredients({ pilot, setups, profile }, seed).ingredients.includes('concurrent requests');
    });
  expect(listCalmSeeds(true)).toEqual([1, 9]);
  expect(listCalmSeeds(false)).toEqual([1, 5, 9]);
});

test('a run with long stalls has restarts even if no thread stalls', () => {
  const runs = generate(KINDS, {}, 2000, 40).filter(({ scenario }) => scenario.faults.length > 0);
  const untriggered = runs.map(({ scenario }) =>
    scenario.faults.filter(({ fault, trigger }) => ['crash', 'power-loss'].includes(fault) && 'at' in trigger),
  );
  expect(Math.min(...untriggered.map(({ length }) => length))).toBeGreaterThan(2);
});

test('an exclusive outage adds no kind of fault that is off', () => {
  const runs = generate(['partition'], { exclusiveShare: 1 }, 2000, 20);
  const kinds = runs.flatMap(({ scenario }) => scenario.faults.map(({ fault }) => fault));
  expect(new Set(kinds)).toEqual(new Set(['partition']));
});

test('a seed without an exclusive outage has the scenario that it would have if there were none', () => {
  const plain = generate(KINDS, { exclusiveShare: 0 });
  const others = [...generate(KINDS).entries()].filter(
    ([, { ingredients }]) => !ingredients.some((name) => exclusiveNames.includes(name)),
  );
  expect(others.filter(([, { scenario }]) => scenario.faults.length > 0)).not.toEqual([]);
  for (const [seed, { scenario }] of others) expect(scenario.source).toEqual(plain[seed]!.scenario.source);
});

test('a failover line is reduced to plain words, unless it is also printed under load', () => {
  const text = [
    '[t=0.500000] 8e9e became candidate at term 1',
    '[t=1.500000] applied the entry 7',
    '[t=2.500000] applied the entry 8',
    '[t=2.600000] 8e9e became candidate at term 2',
    '[t=2.700000] (a+)+$ lost the leader.*',
    'a line without a time',
  ].join('\n');
  expect(countFailoverLines([{ text, start: 1e9, cut: 2e9 }])).toEqual({
    'became candidate at term': 1,
    'lost the leader': 1,
  });
});

test('a long stall is about as likely at a line that is seldom passed as at a frequent one', () => {
  const findSite = createStallSites(1, { longest: 0, long: { length: 100, gap: 100 } });
  const lines = Array.from({ length: 50 }, (_, i) => findSite(`main.go:${i}`, false));
  const [frequent, seldom] = lines.filter((site) => site.canStall());
  const counts = { frequent: 0, seldom: 0 };
  for (let now = 0; now < 100_000; now++) {
    if (frequent!.pass(now) > 0) counts.frequent++;
    if (now % 50 === 0 && seldom!.pass(now) > 0) counts.seldom++;
  }
  expect(counts.seldom).toBeGreaterThan(counts.frequent / 2);
  expect(counts.frequent).toBeGreaterThan(50);
});
