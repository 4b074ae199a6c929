import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { History } from '../../src/history/history.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { formatCause, historyFromPaxosScript } from '../../test/support/checkers/paxos-script.js';
import { reportedPostingsOf } from '../analysis/postings.js';
import type { Explanation } from '../core/findings.js';
import { explainLaggingReplica } from './lagging-replica.js';
import { explainFollowerDuplicate, explainLogState } from './log-state.js';
import { explainStaleRead } from './stale-read.js';
import { explainStuckTransaction, explainUnsettled, explainWaitingOperation } from './stuck-transaction.js';

const REQUESTED = 'n1 leads; c1 pays a b t';
const CHOSEN = `${REQUESTED}; n1 chooses entry 1 t`;
const APPLIED = `${CHOSEN}; n1 executes entry 1 t; n1 posts a t`;
const COORDINATOR_PREPARED =
  'n1 leads; n4 leads; c1 pays a x t; n1 chooses entry 1 t; n1 executes entry 1 t; n1 holds a t';
const PREPARED = `${COORDINATOR_PREPARED}; n1 sends n4 2PC-PREPARE t; n4 chooses entry 1 t; n4 executes entry 1 t; n4 holds x t`;
const VOTED = `${PREPARED}; n4 sends n1 2PC-PREPARED t`;
const DECIDED = `${VOTED}; n1 chooses decision 1 t commit; n1 executes decision 1 t; n1 posts a t`;
const AFTER = (from: string, to: string) => `n1 leads; c2 pays ${from} ${to} u; n1 chooses entry 1 u`;

const STUCK = {
  'all is done': APPLIED,
  'nobody asked for it': 'n1 leads',
  'no such account': 'n1 leads; c1 pays a z t',
  'a leader that hides its votes': 'n1 leads silently; c1 pays a b t',
  'no leader': 'n4 leads; c1 pays a b t',
  'a follower keeps it': 'n1 leads; c1 pays a b t n2',
  'the leader keeps it': REQUESTED,
  'after one that was chosen': `${AFTER('c', 'b')}; c1 pays a b t`,
  'after one that was not': 'n1 leads; n1 proposes entry 1 u; c1 pays a b t',
  'overtaken by another': `${REQUESTED}; n1 chooses entry 1 u`,
  'after a refusal of its payer': `${AFTER('a', 'c')}; n1 answers c2 refused 0; c1 pays a b t`,
  'after a refusal to pay its receiver': `${AFTER('c', 'b')}; n1 answers c2 refused 0; c1 pays a b t`,
  'after a refusal of others': `${AFTER('c', 'x')}; n1 answers c2 refused 0; c1 pays a b t`,
  locked: `n1 holds b u; ${REQUESTED}`,
  'locked no more': `n1 holds b u; n1 frees b u; ${REQUESTED}`,
  'no majority': `${REQUESTED}; n1 proposes entry 1 t`,
  'no majority, twice': `${REQUESTED}; n1 proposes entry 1 t; n1 proposes entry 2 t`,
  overruled: `${REQUESTED}; n1 proposes entry 1 t; n2 leads; n2 chooses entry 1 u`,
  'not executed': `${CHOSEN}; n1 proposes entry 2 t`,
  'executed the second time': `${CHOSEN}; n1 chooses entry 2 t; n1 executes entry 2 t`,
  'a gap that a new leader leaves': `${REQUESTED}; n1 proposes entry 1 u; n2 leads; n2 chooses entry 2 t`,
  'a gap without a majority': `${REQUESTED}; n1 proposes entry 1 u; n1 chooses entry 2 t`,
  'the participant is not asked': COORDINATOR_PREPARED,
  'the participant does not prepare': `${COORDINATOR_PREPARED}; n1 sends n4 2PC-PREPARE t`,
  'it refuses, in vain': `${COORDINATOR_PREPARED}; n1 sends n4 2PC-PREPARE t; n4 sends n1 2PC-ABORT t`,
  'it does not vote': PREPARED,
  'the vote is not heeded': VOTED,
  'a decision under another number': `${VOTED}; n1 chooses decision 2 t commit`,
  'a decision without a majority': `${VOTED}; n1 proposes decision 1 t commit`,
  'a decision that is not executed': `${VOTED}; n1 chooses decision 1 t commit`,
  'a decision that is not sent': DECIDED,
  'a decision that is lost': `${DECIDED}; n1 sends n4 2PC-COMMIT t in-vain`,
  'a decision for the old leader': `${DECIDED}; n5 leads; n1 sends n4 2PC-COMMIT t; n1 sends n6 2PC-COMMIT t`,
  'a decision that is not heeded': `${DECIDED}; n1 sends n4 2PC-COMMIT t; n1 sends n5 2PC-COMMIT t`,
};

const WAITING = {
  'a payment': REQUESTED,
  'no leader': 'c1 reads a',
  'no such account': 'c1 reads z; n1 leads',
  'a leader that hides its votes': 'c1 reads a; n1 leads silently',
  'an idle leader': 'c1 reads a; n2 leads; n2 chooses entry 1 u; n1 leads',
  'a busy leader': 'c1 reads a; n1 leads; n1 chooses entry 1 u',
  locked: `c2 reads a; ${PREPARED}`,
};

const ABORTED = `${COORDINATOR_PREPARED}; n2 holds a t; n1 chooses decision 1 t abort; n1 executes decision 1 t`;
const UNSETTLED = {
  'in doubt': VOTED,
  'in doubt, and talking of something else': `${VOTED}; n1 chooses entry 2 u`,
  aborted: `${COORDINATOR_PREPARED}; n1 frees a t`,
  committed: `${COORDINATOR_PREPARED}; n1 posts a t`,
  'to who leads no more': `${ABORTED}; n5 leads; n1 sends n4 2PC-ABORT t`,
  'answered to who led before': `${ABORTED}; n3 leads; n4 sends n1 2PC-ACK t; n3 sends n4 2PC-ABORT t`,
  'to all': `${ABORTED}; n1 sends n4 2PC-ABORT t; n1 sends n5 2PC-ABORT t`,
  'by the leader': `${APPLIED}; n1 sends n2 ANSWER t`,
};

const LAGGING = {
  'so is its cluster': `${REQUESTED}; n1 proposes entry 1 t`,
  'nothing is decided': `${VOTED}; n2 executes entry 1 t; n2 holds a t`,
  'nobody has executed it': CHOSEN,
  'it was the leader': 'n2 leads; n2 chooses entry 1 t; n3 posts a t',
  'it missed the proposal': 'n3 leads; n3 chooses entry 1 t; n3 posts a t; n3 tells n2 COMMIT 1',
  'it missed the commit': `${APPLIED}; n1 tells n3 COMMIT 1; n1 tells n2 COMMIT 2; n1 tells n2 CHECKPOINT 0`,
  'it gave it up': `${DECIDED}; n2 holds a t; n2 frees a t`,
  'two values': `${APPLIED}; n2 leads; n2 chooses entry 1 u; n2 executes entry 1 u`,
  'it was told': `${APPLIED}; n1 tells n2 COMMIT 1`,
  'it was helped': `${APPLIED}; n1 tells n2 CATCH-UP 1`,
  'it was given a checkpoint': `${APPLIED}; n1 tells n2 CHECKPOINT 1`,
  'without effect, late': `${CHOSEN}; n3 posts a t; n1 posts a t; n2 executes entry 1 t`,
  'without effect but on the leader': `${ABORTED}; n1 frees a t; n2 executes decision 1 t`,
  'without effect anywhere': `${ABORTED}; n2 executes decision 1 t`,
};

const READ = (node: string, result = 'read', version = 0) =>
  `c2 reads a ${node}; ${node} answers c2 ${result} ${version}`;
const STALE = {
  'not at all': `${APPLIED}; ${READ('n1', 'read', 1)}`,
  'a node that reports nothing': `${APPLIED}; ${READ('n3')}`,
  'it knew better': `${APPLIED}; ${READ('n1')}`,
  'a follower': `${APPLIED}; n3 posts c u; ${READ('n3')}`,
  'an old leader': `n3 leads; ${APPLIED}; ${READ('n3')}`,
  'a new leader': `${APPLIED}; n3 leads; ${READ('n3', 'refused')}`,
  'a leader behind its follower': `${CHOSEN}; n2 posts a t; ${READ('n1')}`,
  'in doubt': `${VOTED}; n4 posts x t; ${READ('n1')}; n1 posts a t`,
  'the payment comes later': `${CHOSEN}; ${READ('n1')}; n1 posts a t`,
};

const CASES: [string, Record<string, string>, (history: History) => Explanation | undefined][] = [
  ['stuck', STUCK, (history) => explainStuckTransaction(history, 't')],
  ['waiting', WAITING, (history) => explainWaitingOperation(history, 0, history.length)],
  [
    'restless',
    UNSETTLED,
    (history) => explainUnsettled(history, history.kind.lastIndexOf(history.kindOf('relay', 'send')), history.length),
  ],
  [
    'given up',
    { 'done later': APPLIED },
    (history) => explainWaitingOperation(history, 0, historyFromPaxosScript(REQUESTED).length),
  ],
  [
    'logged',
    {
      nothing: REQUESTED,
      'hidden votes': 'n1 leads silently',
      proposed: `${REQUESTED}; n1 proposes entry 1 t`,
      prepared: `${VOTED}; n1 proposes decision 1 t abort`,
      decided: DECIDED,
    },
    (history) => explainLogState(history, 't', { node: 'n2', row: history.length }),
  ],
  [
    'twice',
    {
      'on a backup': `${APPLIED}; n1 posts b t; n1 posts a u; n2 posts a t; n2 posts a t`,
      'on the leader': `${APPLIED}; n1 posts a t`,
    },
    (history) => explainFollowerDuplicate(history, reportedPostingsOf(history).all.at(-1)!),
  ],
  ['behind', LAGGING, (history) => explainLaggingReplica(history, 'n2', 't')],
  ['stale', STALE, (history) => explainStaleRead(history, history.kind.indexOf(history.kindOf('client', 'ok')))],
];

/** `UPDATE_GOLDEN=1 npx jest checkers/diagnosis` writes the file anew: read what the diff says. */
test('causes are told as they were before, each with the events that show it', () => {
  const actual = CASES.flatMap(([kind, scripts, explain]) =>
    Object.entries(scripts).map(([name, script]) => {
      const history = historyFromPaxosScript(script);
      return `${[`${kind}: ${name}`, ...formatCause(history, explain(history))].join('\n  ')}\n`;
    }),
  ).join('');
  const file = join(PACKAGE_ROOT, 'checkers', 'diagnosis', 'testdata', 'golden.txt');
  if (process.env.UPDATE_GOLDEN) writeFileSync(file, actual);
  expect(actual).toBe(readFileSync(file, 'utf8'));
});

test.each(Object.entries(STUCK))('causes: what comes later explains nothing: %s', (_, script) => {
  const lines = script.split('; ');
  const whole = historyFromPaxosScript(script);
  for (let count = lines.findIndex((line) => line.startsWith('c1')) + 1; count > 0 && count < lines.length; count++) {
    const part = historyFromPaxosScript(lines.slice(0, count).join('; '));
    expect(explainStuckTransaction(whole, 't', part.length)).toEqual(explainStuckTransaction(part, 't'));
  }
});
