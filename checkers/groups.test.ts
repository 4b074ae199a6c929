import fc from 'fast-check';
import { ACCOUNTS, type Deed, groupsDoing, type Manner, type Mistake } from './groups.fixture.js';
import { judgeAll, requestFor } from './judge-all.js';

const CHECKS = ['money-conservation', 'exactly-once', 'replica-agreement'].map((name) => requestFor(name));

function judged(deeds: readonly Deed[], manner: Manner) {
  const verdicts = judgeAll(groupsDoing(deeds, manner), CHECKS);
  const said = verdicts.flatMap(({ violations }) => violations.map(({ rule, summary }) => `${rule}: ${summary}`));
  return { said, verdicts: verdicts.map(({ verdict }) => verdict) };
}

const [account, group] = [fc.constantFrom(...ACCOUNTS), fc.nat(2)];
const payment = (isAnswered: fc.Arbitrary<boolean>, most: number) =>
  fc
    .record({
      does: fc.constant('pay' as const),
      from: account,
      to: account,
      amount: fc.integer({ min: 1, max: most }),
      isAnswered,
    })
    .filter(({ from, to }) => from !== to);
const others: fc.Arbitrary<Deed>[] = [
  fc.record({ does: fc.constant('read' as const), account }),
  fc.record({ does: fc.constant('move' as const), account, group }),
  fc.record({ does: fc.constant('catch up' as const), group }),
];
const deedsOf = (pay: fc.Arbitrary<Deed>, maxLength: number) =>
  fc.array(fc.oneof(pay, pay, ...others), { maxLength, size: 'max' });

const MANNERS: [string, Manner][] = [
  ['with local events', { posts: true, retells: false, versions: true }],
  ['with local events that tell an account anew where it arrives', { posts: true, retells: true, versions: true }],
  ['with no events but moves', { posts: false, retells: false, versions: true }],
  ['with balances alone', { posts: false, retells: false, versions: false }],
];

const FIRST: Deed = { does: 'pay', from: 'd', to: 'a', amount: 2, isAnswered: true };

describe.each(MANNERS)('a bank of groups whose accounts move, %s', (_, manner) => {
  test('is accused of nothing if it is right, and passes if all is answered', () => {
    const isRight = (isAnswered: fc.Arbitrary<boolean>, check: (found: ReturnType<typeof judged>) => void) =>
      fc.assert(
        fc.property(deedsOf(payment(isAnswered, 15), 16), (deeds) => check(judged([FIRST, ...deeds], manner))),
        { seed: 1, numRuns: 150 },
      );
    isRight(fc.boolean(), ({ said }) => expect(said).toEqual([]));
    isRight(fc.constant(true), ({ verdicts }) =>
      expect(verdicts.slice(0, 2)).toEqual(['pass', manner.posts ? 'pass' : 'unknown']),
    );
  });

  test.each<[Mistake, RegExp]>([
    ['lost', /transfer last \(a pays b 1\) (was debited at n\d and never credited in g\d|had never been credited)/],
    ['doubled', /transfer last (was|\(a pays b 1\) had been) credited twice/],
    [
      'misrouted',
      /transfer last \(a pays b 1\) (was credited to c|had never been credited; account c holds 1 too much)/,
    ],
    ['kept', /at the end n\d still tells of account a, which g\d holds/],
  ])('fails, and says so, where something is %s', (mistake, sentence) => {
    // No other payment has the amount of the last, or empties an account.
    const two = payment(fc.constant(true), 1).map((deed) => ({ ...deed, amount: 2 }));
    fc.assert(
      fc.property(deedsOf(two, 9), (deeds) => {
        expect(judged([FIRST, ...deeds], { ...manner, mistake }).said.join('\n')).toMatch(sentence);
      }),
      { seed: 1, numRuns: 50 },
    );
  });
});
