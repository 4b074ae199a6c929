import { historyFromEvents } from '../../src/history/io/hand-written.js';
import { adaptCustomChecker, type CustomFindings } from './custom-checker.js';
import { runChecker } from './run-checker.js';

const history = historyFromEvents({}, [
  { v: 'client', k: 'invoke', node: 'c1', body: '{"do":"transfer","amount":7}' },
  { v: 'client', k: 'ok', node: 'c1' },
]);
const valid = {
  name: 'small-transfers',
  says: 'no transfer is above 5',
  rules: { 'too-much': { says: 'a transfer is at most 5', kind: 'safety' } },
  needs: { transfers: 'a transfer' },
  check: (): unknown => ({ violations: [], counts: { transfers: 1 } }),
};
const runCheck = (check: () => unknown) => runChecker(adaptCustomChecker({ ...valid, check }, 'mine.js'), history);

test('fills in the steps and vantage of a violation', () => {
  const violations = [{ rule: 'too-much', summary: 'c1 transferred 7', events: [0] }];
  const { verdict, violations: found, coverage } = runCheck(() => ({ violations, counts: { transfers: 1 } }));
  expect([verdict, coverage.counts]).toEqual(['fail', { transfers: 1, violations: 1 }]);
  const steps = [{ why: 'c1 transferred 7', events: [0] }];
  expect(found).toEqual([{ ...violations[0], vantage: 'client', steps }]);
});

test('gives unknown if a required counter is zero, as built-in checkers do', () => {
  expect(runCheck(valid.check).verdict).toBe('pass');
  expect(runCheck(() => ({ violations: [], counts: { transfers: 0 } }))).toMatchObject({
    verdict: 'unknown',
    reason: 'vacuous',
  });
});

const found = (change: object): CustomFindings => ({ violations: [], counts: { transfers: 1 }, ...change });
const violation = (change: object) =>
  found({ violations: [{ rule: 'too-much', summary: 'c1 transferred 7', events: [0], ...change }] });

test.each<[string, () => unknown, string]>([
  ['throws', () => (undefined as unknown as string[]).length, 'mine.js threw TypeError: '],
  [
    'throws a string',
    () => {
      throw 'this';
    },
    'mine.js threw this',
  ],
  ['returns nothing', () => undefined, 'violations is not an array'],
  ['is asynchronous', async () => found({}), 'check() returned a promise'],
  ['omits a required counter', () => found({ counts: {} }), 'counts.transfers must be a non-negative integer'],
  [
    'violates an undeclared rule',
    () => violation({ rule: 'other' }),
    'a violation refers to the undeclared rule other',
  ],
  ['omits the summary', () => violation({ summary: '' }), 'a violation of too-much has no summary'],
  [
    'refers to a nonexistent event',
    () => violation({ events: [2] }),
    'refers to event 2, but event indexes range from 0 to 1',
  ],
  ['omits the events', () => violation({ events: undefined }), 'refers to event NaN'],
  [
    'gives an invalid reason',
    () => found({ unjudged: [{ rule: 'too-much', reason: 'tired', why: '' }] }),
    'the invalid reason tired',
  ],
])('reports a checker that %s as broken', (_, check, why) => {
  const verdict = runCheck(check);
  expect(verdict).toMatchObject({ verdict: 'unknown', reason: 'broken-checker', why: expect.stringContaining(why) });
  expect(verdict.why).toMatch(/^mine\.js /);
});

test('lists all missing and invalid fields in one error', () => {
  expect(() => adaptCustomChecker(undefined, 'mine.js')).toThrow(
    /^mine\.js has no rules under "always" or "eventually", and is not a checker\. A checker is an object with these fields:\n {2}name: /,
  );
  const half = { ...valid, rules: { 'too-much': { says: 'at most 5', kind: 'safe' } }, check: undefined };
  expect(() => adaptCustomChecker(half, 'mine.js')).toThrow(
    /^mine\.js has missing or invalid fields:\n {2}rules: .*kind is safety or liveness\n {2}check: .*$/,
  );
});

test.each<[string, object]>([
  ['name', { name: 'two words' }],
  ['name', { name: 7 }],
  ['says', { says: ' ' }],
  ['rules', { rules: {} }],
  ['rules', { rules: { 'too-much': { says: '', kind: 'safety' } } }],
  ['needs', { needs: null }],
  ['needs', { needs: {} }],
  ['needs', { needs: { transfers: 'a transfer', clients: '' } }],
  ['check', { check: 'later' }],
])('reports only the invalid field %s in %j', (field, change) => {
  expect(() => adaptCustomChecker({ ...valid, ...change }, 'mine.js')).toThrow(
    new RegExp(`^mine\\.js has missing or invalid fields:\\n {2}${field}: .*$`),
  );
});
