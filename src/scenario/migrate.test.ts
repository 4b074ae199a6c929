import { join } from 'node:path';
import { findGeneratingAuthor } from '../../checkers/verdict/obligations/run-facts.js';
import { countNearbySchedules } from '../features/search/kept/nearby-schedule.js';
import { REVISION } from '../history/revision.js';
import { openScenario, SCENARIO_CONTEXT } from '../run/open-scenario.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { parseScenario } from './parse.js';
import { withPlanDigest } from './plan-digest.js';

const parse = (fields: object) => parseScenario(JSON.stringify(fields), 'old.yaml', SCENARIO_CONTEXT);
const BANK = { scenario: 'old', system: 'branch-bank', seed: 1, host: 'sim', workload: { operations: 10 } };

test.each([
  ['pace', 2, { rate: 10 }, 'even', undefined],
  ['pace', 2, { rate: 10, pace: 'random' }, 'random', 'random'],
  ['route', 8, {}, 'own', 'any'],
  ['route', 8, { route: 'any' }, 'any', 'any'],
] as const)('workload.%s changes in revision %i, given %j, from %s to %s', (key, revision, workload, before, after) => {
  const values = [revision - 1, revision].map((one) => parse({ ...BANK, revision: one, workload }).workload![key]);
  expect(values).toEqual([before, after]);
});

test('the timers of members had no slack up to revision 3', () => {
  const { definition, source } = openScenario(join(PACKAGE_ROOT, 'bench/real-bugs/failures/pysyncobj-169.yaml'));
  const slackIn = (revision: number) =>
    parseScenario(JSON.stringify({ ...Object(source), revision }), 'old.yaml', SCENARIO_CONTEXT, definition).limits
      .timerSlack;
  expect([3, 4].map(slackIn)).toEqual([0, undefined]);
});

test('a migrated scenario keeps its meaning when this release writes it again', () => {
  const { source, workload } = parse({ ...BANK, revision: 1, workload: { rate: 10 } });
  expect(parse({ ...Object(source), revision: REVISION }).workload).toEqual(workload);
});

test("an added key is no edit by the user, but the user's own edit still is", () => {
  const written = withPlanDigest({ ...BANK, revision: 7, generated: true });
  const edited = { ...written, workload: { operations: 11 } };
  const authors = [written, edited].map((one) => findGeneratingAuthor({ scenario: parse(one).source }));
  expect(authors).toEqual(['search', undefined]);
});

const kept = (nearby: number) => ({ kept: { rule: 'read-your-writes/stale-read', nearby } });

test.each([
  [{ revision: 8, ...kept(5) }, 20],
  [{ revision: 8, ...kept(60) }, 60],
  [{ revision: 8, ...kept(0) }, 0],
  [{ revision: 8, generated: true }, 20],
  [{ revision: 4, limits: { timeout: '1s' } }, 20],
  [{ revision: 8 }, undefined],
  [{ revision: REVISION, ...kept(5) }, 5],
  [{ revision: REVISION, generated: true }, undefined],
])('a file with %j gets %s nearby schedules', (fields, count) => {
  expect(countNearbySchedules(parse({ ...BANK, ...fields }))).toBe(count);
});
