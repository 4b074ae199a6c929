import * as fc from 'fast-check';
import { createCheckerRequest, runCheckers } from '../../../checkers/verdict/run-checkers.js';
import {
  RESHARDING_ACCOUNTS,
  type ReshardingAction,
  type ReshardingBug,
  type ReshardingOptions,
  reshardingHistory,
} from '../../support/checkers/resharding-bank.js';

const CHECKS = ['money-conservation', 'exactly-once', 'replica-agreement'].map((name) => createCheckerRequest(name));

function checkActions(actions: readonly ReshardingAction[], options: ReshardingOptions) {
  const verdicts = runCheckers(reshardingHistory(actions, options), CHECKS);
  const summaries = verdicts.flatMap(({ violations }) => violations.map(({ rule, summary }) => `${rule}: ${summary}`));
  return { summaries, verdicts: verdicts.map(({ verdict }) => verdict) };
}

const account = fc.constantFrom(...RESHARDING_ACCOUNTS);
const group = fc.nat(2);
const transfer = (getsReply: fc.Arbitrary<boolean>, maxAmount: number) =>
  fc
    .record({
      kind: fc.constant('transfer' as const),
      from: account,
      to: account,
      amount: fc.integer({ min: 1, max: maxAmount }),
      getsReply,
    })
    .filter(({ from, to }) => from !== to);
const others: fc.Arbitrary<ReshardingAction>[] = [
  fc.record({ kind: fc.constant('read' as const), account }),
  fc.record({ kind: fc.constant('move' as const), account, group }),
  fc.record({ kind: fc.constant('catch up' as const), group }),
];
const actionsOf = (transfers: fc.Arbitrary<ReshardingAction>, maxLength: number) =>
  fc.array(fc.oneof(transfers, transfers, ...others), { maxLength, size: 'max' });

const VARIANTS: [string, ReshardingOptions][] = [
  ['with local events', { posts: true, replaysPosts: false, versions: true }],
  ['with local events that are replayed after a move', { posts: true, replaysPosts: true, versions: true }],
  ['with only move events', { posts: false, replaysPosts: false, versions: true }],
  ['with only move events and no versions', { posts: false, replaysPosts: false, versions: false }],
];

const FIRST: ReshardingAction = { kind: 'transfer', from: 'd', to: 'a', amount: 2, getsReply: true };

describe.each(VARIANTS)('a bank whose accounts move between clusters, %s', (_, options) => {
  test('has no violations if it is correct, and passes if every transfer gets a reply', async () => {
    const forAllRuns = (getsReply: fc.Arbitrary<boolean>, check: (found: ReturnType<typeof checkActions>) => void) =>
      fc.assert(
        fc.property(actionsOf(transfer(getsReply, 15), 16), (actions) =>
          check(checkActions([FIRST, ...actions], options)),
        ),
        { seed: 1, numRuns: 50 },
      );
    await forAllRuns(fc.boolean(), ({ summaries }) => expect(summaries).toEqual([]));
    await forAllRuns(fc.constant(true), ({ verdicts }) =>
      expect(verdicts.slice(0, 2)).toEqual(['pass', options.posts ? 'pass' : 'unknown']),
    );
  });

  test.each<[ReshardingBug, RegExp]>([
    [
      'lost',
      /n\d debited transfer last \(amount 1, account a → b\).*no node in g\d credited it|transfer last \(amount 1, account a → b\) was never credited/,
    ],
    ['doubled', /transfer last (\(amount 1, account a → b\) )?was credited twice/],
    [
      'misrouted',
      /credited transfer last \(amount 1, account a → b\) to account c|transfer last \(amount 1, account a → b\) was never credited\. Account c holds 1 more than expected/,
    ],
    ['stale copy', /the final read of n\d still lists account a, which g\d owns/],
  ])('reports the bug "%s" with a specific message', async (bug, pattern) => {
    // The other transfers use a different amount from the buggy one, and never empty an account.
    const two = transfer(fc.constant(true), 1).map((action) => ({ ...action, amount: 2 }));
    await fc.assert(
      fc.property(actionsOf(two, 9), (actions) => {
        expect(checkActions([FIRST, ...actions], { ...options, bug }).summaries.join('\n')).toMatch(pattern);
      }),
      { seed: 1, numRuns: 20 },
    );
  });
});
