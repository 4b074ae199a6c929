import { join } from 'node:path';
import type { History } from '../../src/history/history.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { formatCause, historyFromPaxosScript } from '../../test/support/checkers/paxos-script.js';
import { expectGolden } from '../../test/support/golden.js';
import type { Explanation } from '../base/findings.js';
import { explainStaleRead } from '../engines/paxos/explain-stale-read.js';
import { reportedPostingsOf } from '../evidence/bank/postings.js';
import { explainLaggingReplica } from './lagging-replica.js';
import { explainFollowerDuplicate, explainLogState } from './log-state.js';
import { explainStuckTransaction, explainUnsettled, explainWaitingOperation } from './stuck-transaction.js';

const REQUESTED = 'n1 leads; c1 pays a b t';
const CHOSEN = `${REQUESTED}; n1 chooses entry 1 t`;
const APPLIED = `${CHOSEN}; n1 executes entry 1 t; n1 posts a t`;
const COORDINATOR_PREPARED =
  'n1 leads; n4 leads; c1 pays a x t; n1 chooses entry 1 t; n1 executes entry 1 t; n1 locks a t';
const PREPARED = `${COORDINATOR_PREPARED}; n1 sends n4 2PC-PREPARE t; n4 chooses entry 1 t; n4 executes entry 1 t; n4 locks x t`;
const VOTED = `${PREPARED}; n4 sends n1 2PC-PREPARED t`;
const DECIDED = `${VOTED}; n1 chooses decision 1 t commit; n1 executes decision 1 t; n1 posts a t`;
const AFTER = (from: string, to: string) => `n1 leads; c2 pays ${from} ${to} u; n1 chooses entry 1 u`;

const STUCK = {
  'transaction completes': APPLIED,
  'transaction was never requested': 'n1 leads',
  'unknown account': 'n1 leads; c1 pays a z t',
  'leader does not report its votes': 'n1 leads silently; c1 pays a b t',
  'no leader': 'n4 leads; c1 pays a b t',
  'follower does not forward the request': 'n1 leads; c1 pays a b t n2',
  'leader does not propose': REQUESTED,
  'not proposed after a chosen slot': `${AFTER('c', 'b')}; c1 pays a b t`,
  'not proposed after an unchosen slot': 'n1 leads; n1 proposes entry 1 u; c1 pays a b t',
  'a later transaction is proposed instead': `${REQUESTED}; n1 chooses entry 1 u`,
  'not proposed after a refusal on the source account': `${AFTER('a', 'c')}; n1 replies c2 refused 0; c1 pays a b t`,
  'not proposed after a refusal on the destination account': `${AFTER('c', 'b')}; n1 replies c2 refused 0; c1 pays a b t`,
  'not proposed after a refusal on other accounts': `${AFTER('c', 'x')}; n1 replies c2 refused 0; c1 pays a b t`,
  'account is locked': `n1 locks b u; ${REQUESTED}`,
  'lock was released': `n1 locks b u; n1 unlocks b u; ${REQUESTED}`,
  'no quorum': `${REQUESTED}; n1 proposes entry 1 t`,
  'no quorum in two slots': `${REQUESTED}; n1 proposes entry 1 t; n1 proposes entry 2 t`,
  'slot goes to another value': `${REQUESTED}; n1 proposes entry 1 t; n2 leads; n2 chooses entry 1 u`,
  'chosen but not executed': `${CHOSEN}; n1 proposes entry 2 t`,
  'chosen twice and executed in the second slot': `${CHOSEN}; n1 chooses entry 2 t; n1 executes entry 2 t`,
  'new leader leaves a gap': `${REQUESTED}; n1 proposes entry 1 u; n2 leads; n2 chooses entry 2 t`,
  'earlier slot has no quorum': `${REQUESTED}; n1 proposes entry 1 u; n1 chooses entry 2 t`,
  'participant gets no prepare': COORDINATOR_PREPARED,
  'participant does not prepare': `${COORDINATOR_PREPARED}; n1 sends n4 2PC-PREPARE t`,
  'coordinator ignores an abort vote': `${COORDINATOR_PREPARED}; n1 sends n4 2PC-PREPARE t; n4 sends n1 2PC-ABORT t`,
  'participant does not vote': PREPARED,
  'coordinator ignores a commit vote': VOTED,
  'decision uses another slot number': `${VOTED}; n1 chooses decision 2 t commit`,
  'decision has no quorum': `${VOTED}; n1 proposes decision 1 t commit`,
  'decision is not executed': `${VOTED}; n1 chooses decision 1 t commit`,
  'decision is not sent': DECIDED,
  'decision is lost': `${DECIDED}; n1 sends n4 2PC-COMMIT t lost`,
  'decision goes to the old leader': `${DECIDED}; n5 leads; n1 sends n4 2PC-COMMIT t; n1 sends n6 2PC-COMMIT t`,
  'participant ignores the decision': `${DECIDED}; n1 sends n4 2PC-COMMIT t; n1 sends n5 2PC-COMMIT t`,
};

const WAITING = {
  transfer: REQUESTED,
  'no leader': 'c1 reads a',
  'unknown account': 'c1 reads z; n1 leads',
  'leader does not report its votes': 'c1 reads a; n1 leads silently',
  'idle leader': 'c1 reads a; n2 leads; n2 chooses entry 1 u; n1 leads',
  'busy leader': 'c1 reads a; n1 leads; n1 chooses entry 1 u',
  'account is locked': `c2 reads a; ${PREPARED}`,
};

const ABORTED = `${COORDINATOR_PREPARED}; n2 locks a t; n1 chooses decision 1 t abort; n1 executes decision 1 t`;
const UNSETTLED = {
  'in doubt': VOTED,
  'in doubt, and the last message is about another transaction': `${VOTED}; n1 chooses entry 2 u`,
  aborted: `${COORDINATOR_PREPARED}; n1 unlocks a t`,
  committed: `${COORDINATOR_PREPARED}; n1 posts a t`,
  'message goes to a former leader': `${ABORTED}; n5 leads; n1 sends n4 2PC-ABORT t`,
  'reply goes to a former leader': `${ABORTED}; n3 leads; n4 sends n1 2PC-ACK t; n3 sends n4 2PC-ABORT t`,
  'message goes to several nodes': `${ABORTED}; n1 sends n4 2PC-ABORT t; n1 sends n5 2PC-ABORT t`,
  'leader messages its own cluster': `${APPLIED}; n1 sends n2 ANSWER t`,
};

const LAGGING = {
  'whole cluster is stuck': `${REQUESTED}; n1 proposes entry 1 t`,
  'transaction is undecided': `${VOTED}; n2 executes entry 1 t; n2 locks a t`,
  'no node executed the slot': CHOSEN,
  'replica was the leader': 'n2 leads; n2 chooses entry 1 t; n3 posts a t',
  'replica missed the proposal': 'n3 leads; n3 chooses entry 1 t; n3 posts a t; n3 notifies n2 COMMIT 1',
  'replica missed the commit': `${APPLIED}; n1 notifies n3 COMMIT 1; n1 notifies n2 COMMIT 2; n1 notifies n2 CHECKPOINT 0`,
  'replica aborted': `${DECIDED}; n2 locks a t; n2 unlocks a t`,
  'two values were chosen': `${APPLIED}; n2 leads; n2 chooses entry 1 u; n2 executes entry 1 u`,
  'replica received the commit': `${APPLIED}; n1 notifies n2 COMMIT 1`,
  'replica received a catch-up': `${APPLIED}; n1 notifies n2 CATCH-UP 1`,
  'replica received a checkpoint': `${APPLIED}; n1 notifies n2 CHECKPOINT 1`,
  'executed late, without effect': `${CHOSEN}; n3 posts a t; n1 posts a t; n2 executes entry 1 t`,
  'took effect only on the leader': `${ABORTED}; n1 unlocks a t; n2 executes decision 1 t`,
  'took effect nowhere': `${ABORTED}; n2 executes decision 1 t`,
};

const READ = (node: string, result = 'read', version = 0) =>
  `c2 reads a ${node}; ${node} replies c2 ${result} ${version}`;
const STALE = {
  'read is current': `${APPLIED}; ${READ('n1', 'read', 1)}`,
  'node reports no events': `${APPLIED}; ${READ('n3')}`,
  'node had applied the transfer': `${APPLIED}; ${READ('n1')}`,
  follower: `${APPLIED}; n3 posts c u; ${READ('n3')}`,
  'former leader': `n3 leads; ${APPLIED}; ${READ('n3')}`,
  'new leader': `${APPLIED}; n3 leads; ${READ('n3', 'refused')}`,
  'leader lags behind its follower': `${CHOSEN}; n2 posts a t; ${READ('n1')}`,
  'in doubt': `${VOTED}; n4 posts x t; ${READ('n1')}; n1 posts a t`,
  'transfer is applied after the read': `${CHOSEN}; ${READ('n1')}; n1 posts a t`,
};

const CASES: [string, Record<string, string>, (history: History) => Explanation | undefined][] = [
  ['stuck', STUCK, (history) => explainStuckTransaction(history, 't')],
  ['waiting', WAITING, (history) => explainWaitingOperation(history, 0, history.length)],
  [
    'unsettled',
    UNSETTLED,
    (history) => explainUnsettled(history, history.kind.lastIndexOf(history.kindOf('relay', 'send')), history.length),
  ],
  [
    'timed out',
    { 'transaction completes later': APPLIED },
    (history) => explainWaitingOperation(history, 0, historyFromPaxosScript(REQUESTED).length),
  ],
  [
    'log state',
    {
      empty: REQUESTED,
      'leader does not report its votes': 'n1 leads silently',
      proposed: `${REQUESTED}; n1 proposes entry 1 t`,
      prepared: `${VOTED}; n1 proposes decision 1 t abort`,
      decided: DECIDED,
    },
    (history) => explainLogState(history, 't', { node: 'n2', row: history.length }),
  ],
  [
    'applied twice',
    {
      'on a follower': `${APPLIED}; n1 posts b t; n1 posts a u; n2 posts a t; n2 posts a t`,
      'on the leader': `${APPLIED}; n1 posts a t`,
    },
    (history) => explainFollowerDuplicate(history, reportedPostingsOf(history).all.at(-1)!),
  ],
  ['lagging', LAGGING, (history) => explainLaggingReplica(history, 'n2', 't')],
  ['stale', STALE, (history) => explainStaleRead(history, history.kind.indexOf(history.kindOf('client', 'ok')))],
];

/** To update the golden file, run `UPDATE_GOLDEN=1 npx jest checkers/diagnosis` and review the diff. */
test('causes and their witness events match the golden file', () => {
  const actual = CASES.flatMap(([kind, scripts, explain]) =>
    Object.entries(scripts).map(([name, script]) => {
      const history = historyFromPaxosScript(script);
      return `${[`${kind}: ${name}`, ...formatCause(history, explain(history))].join('\n  ')}\n`;
    }),
  ).join('');
  expectGolden(join(PACKAGE_ROOT, 'checkers', 'diagnosis', 'testdata', 'golden.txt'), actual);
});

test.each(Object.entries(STUCK))(
  'ignores events after the given end when explaining a stuck transaction: %s',
  (_, script) => {
    const lines = script.split('; ');
    const whole = historyFromPaxosScript(script);
    for (let count = lines.findIndex((line) => line.startsWith('c1')) + 1; count > 0 && count < lines.length; count++) {
      const part = historyFromPaxosScript(lines.slice(0, count).join('; '));
      expect(explainStuckTransaction(whole, 't', part.length)).toEqual(explainStuckTransaction(part, 't'));
    }
  },
);
