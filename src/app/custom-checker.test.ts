import { runChecker } from '../../checkers/core/run-checker.js';
import { historyFromEvents } from '../history/io/hand-written.js';
import { adaptCustomChecker, type CustomFindings } from './custom-checker.js';

const history = historyFromEvents({}, [
  { v: 'client', k: 'invoke', node: 'c1', body: '{"do":"transfer","amount":7}' },
  { v: 'client', k: 'ok', node: 'c1' },
]);
const valid = {
  name: 'small-payments',
  says: 'no payment is above 5',
  rules: { 'too-much': { says: 'a payment is at most 5', kind: 'safety' } },
  needs: { payments: 'a payment' },
  check: (): unknown => ({ violations: [], counts: { payments: 1 } }),
};
const runCheck = (check: () => unknown) => runChecker(adaptCustomChecker({ ...valid, check }, 'mine.js'), history);

test('of a violation the steps and the vantage may be left out', () => {
  const violations = [{ rule: 'too-much', summary: 'c1 paid 7 at once', events: [0] }];
  const { verdict, violations: found, coverage } = runCheck(() => ({ violations, counts: { payments: 1 } }));
  expect([verdict, coverage.counts]).toEqual(['fail', { payments: 1, violations: 1 }]);
  const steps = [{ why: 'c1 paid 7 at once', events: [0] }];
  expect(found).toEqual([{ ...violations[0], vantage: 'client', steps }]);
});

test('it is held to what ours are held to: nothing observed is no pass', () => {
  expect(runCheck(valid.check).verdict).toBe('pass');
  expect(runCheck(() => ({ violations: [], counts: { payments: 0 } }))).toMatchObject({
    verdict: 'unknown',
    reason: 'vacuous',
  });
});

const found = (change: object): CustomFindings => ({ violations: [], counts: { payments: 1 }, ...change });
const violation = (change: object) =>
  found({ violations: [{ rule: 'too-much', summary: 'c1 paid 7 at once', events: [0], ...change }] });

test.each<[string, () => unknown, string]>([
  ['throws', () => (undefined as unknown as string[]).length, 'mine.js threw TypeError: '],
  [
    'throws no error',
    () => {
      throw 'this';
    },
    'mine.js threw this',
  ],
  ['gives nothing', () => undefined, 'violations is no array'],
  ['is asynchronous', async () => found({}), 'check() is asynchronous'],
  ['does not count what it needs', () => found({ counts: {} }), 'counts.payments is no whole number'],
  [
    'breaks a rule that it has not',
    () => violation({ rule: 'other' }),
    'of the rule other, which is not among its rules',
  ],
  ['does not say what happened', () => violation({ summary: '' }), 'a violation of too-much has no summary'],
  [
    'names an event that is not there',
    () => violation({ events: [2] }),
    'names the event 2; events are rows of the history, from 0 to 1',
  ],
  ['names no events', () => violation({ events: undefined }), 'names the event NaN'],
  [
    'has a reason of its own',
    () => found({ unjudged: [{ rule: 'too-much', reason: 'tired', why: '' }] }),
    'for the reason tired',
  ],
])('one that %s is named, and nothing else is blamed', (_, check, why) => {
  const verdict = runCheck(check);
  expect(verdict).toMatchObject({ verdict: 'unknown', reason: 'broken-checker', why: expect.stringContaining(why) });
  expect(verdict.why).toMatch(/^mine\.js /);
});

test('what a checker lacks is said at once', () => {
  expect(() => adaptCustomChecker(undefined, 'mine.js')).toThrow(
    /^mine\.js is no checker\. It takes an object with\n {2}name: /,
  );
  const half = { ...valid, rules: { 'too-much': { says: 'at most 5', kind: 'safe' } }, check: undefined };
  expect(() => adaptCustomChecker(half, 'mine.js')).toThrow(
    /^mine\.js is no whole checker\. It lacks\n {2}rules: .*kind is safety or liveness\n {2}check: .*$/,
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
  ['needs', { needs: { payments: 'a payment', clients: '' } }],
  ['check', { check: 'later' }],
])('a wrong %s is the only thing that is complained of: %j', (field, change) => {
  expect(() => adaptCustomChecker({ ...valid, ...change }, 'mine.js')).toThrow(
    new RegExp(`^mine\\.js is no whole checker\\. It lacks\\n {2}${field}: .*$`),
  );
});
