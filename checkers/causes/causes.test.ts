import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { History } from '../../src/history/history.js';
import { PACKAGE_ROOT } from '../../src/package-root.js';
import { postingsOf } from '../evidence/postings.js';
import type { Argument } from '../verdict/findings.js';
import { whyBehind } from './behind.js';
import { played, spelt } from './clusters.fixture.js';
import { loggedBy, onceOnLeader } from './logged.js';
import { whyStale } from './stale.js';
import { whyRestless, whyStuck, whyWaiting } from './stuck.js';

const ASKED = 'n1 leads; c1 pays a b t';
const CHOSEN = `${ASKED}; n1 chooses entry 1 t`;
const DONE = `${CHOSEN}; n1 executes entry 1 t; n1 posts a t`;
const HALF = 'n1 leads; n4 leads; c1 pays a x t; n1 chooses entry 1 t; n1 executes entry 1 t; n1 holds a t';
const PREPARED = `${HALF}; n1 sends n4 2PC-PREPARE t; n4 chooses entry 1 t; n4 executes entry 1 t; n4 holds x t`;
const VOTED = `${PREPARED}; n4 sends n1 2PC-PREPARED t`;
const DECIDED = `${VOTED}; n1 chooses decision 1 t commit; n1 executes decision 1 t; n1 posts a t`;
const AFTER = (from: string, to: string) => `n1 leads; c2 pays ${from} ${to} u; n1 chooses entry 1 u`;

const STUCK = {
  'all is done': DONE,
  'nobody asked for it': 'n1 leads',
  'no such account': 'n1 leads; c1 pays a z t',
  'a leader that hides its votes': 'n1 leads silently; c1 pays a b t',
  'no leader': 'n4 leads; c1 pays a b t',
  'a follower keeps it': 'n1 leads; c1 pays a b t n2',
  'the leader keeps it': ASKED,
  'after one that was chosen': `${AFTER('c', 'b')}; c1 pays a b t`,
  'after one that was not': 'n1 leads; n1 proposes entry 1 u; c1 pays a b t',
  'overtaken by another': `${ASKED}; n1 chooses entry 1 u`,
  'after a refusal of its payer': `${AFTER('a', 'c')}; n1 answers c2 refused 0; c1 pays a b t`,
  'after a refusal to pay its receiver': `${AFTER('c', 'b')}; n1 answers c2 refused 0; c1 pays a b t`,
  'after a refusal of others': `${AFTER('c', 'x')}; n1 answers c2 refused 0; c1 pays a b t`,
  locked: `n1 holds b u; ${ASKED}`,
  'locked no more': `n1 holds b u; n1 frees b u; ${ASKED}`,
  'no majority': `${ASKED}; n1 proposes entry 1 t`,
  'no majority, twice': `${ASKED}; n1 proposes entry 1 t; n1 proposes entry 2 t`,
  overruled: `${ASKED}; n1 proposes entry 1 t; n2 leads; n2 chooses entry 1 u`,
  'not executed': `${CHOSEN}; n1 proposes entry 2 t`,
  'executed the second time': `${CHOSEN}; n1 chooses entry 2 t; n1 executes entry 2 t`,
  'a gap that a new leader leaves': `${ASKED}; n1 proposes entry 1 u; n2 leads; n2 chooses entry 2 t`,
  'a gap without a majority': `${ASKED}; n1 proposes entry 1 u; n1 chooses entry 2 t`,
  'the participant is not asked': HALF,
  'the participant does not prepare': `${HALF}; n1 sends n4 2PC-PREPARE t`,
  'it refuses, in vain': `${HALF}; n1 sends n4 2PC-PREPARE t; n4 sends n1 2PC-ABORT t`,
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
  'a payment': ASKED,
  'no leader': 'c1 reads a',
  'no such account': 'c1 reads z; n1 leads',
  'a leader that hides its votes': 'c1 reads a; n1 leads silently',
  'an idle leader': 'c1 reads a; n2 leads; n2 chooses entry 1 u; n1 leads',
  'a busy leader': 'c1 reads a; n1 leads; n1 chooses entry 1 u',
  locked: `c2 reads a; ${PREPARED}`,
};

const ABORTED = `${HALF}; n2 holds a t; n1 chooses decision 1 t abort; n1 executes decision 1 t`;
const RESTLESS = {
  'in doubt': VOTED,
  'in doubt, and talking of something else': `${VOTED}; n1 chooses entry 2 u`,
  aborted: `${HALF}; n1 frees a t`,
  committed: `${HALF}; n1 posts a t`,
  'to who leads no more': `${ABORTED}; n5 leads; n1 sends n4 2PC-ABORT t`,
  'answered to who led before': `${ABORTED}; n3 leads; n4 sends n1 2PC-ACK t; n3 sends n4 2PC-ABORT t`,
  'to all': `${ABORTED}; n1 sends n4 2PC-ABORT t; n1 sends n5 2PC-ABORT t`,
  'by the leader': `${DONE}; n1 sends n2 ANSWER t`,
};

const BEHIND = {
  'so is its cluster': `${ASKED}; n1 proposes entry 1 t`,
  'nothing is decided': `${VOTED}; n2 executes entry 1 t; n2 holds a t`,
  'nobody has executed it': CHOSEN,
  'it was the leader': 'n2 leads; n2 chooses entry 1 t; n3 posts a t',
  'it missed the proposal': 'n3 leads; n3 chooses entry 1 t; n3 posts a t; n3 tells n2 COMMIT 1',
  'it missed the commit': `${DONE}; n1 tells n3 COMMIT 1; n1 tells n2 COMMIT 2; n1 tells n2 CHECKPOINT 0`,
  'it gave it up': `${DECIDED}; n2 holds a t; n2 frees a t`,
  'two values': `${DONE}; n2 leads; n2 chooses entry 1 u; n2 executes entry 1 u`,
  'it was told': `${DONE}; n1 tells n2 COMMIT 1`,
  'it was helped': `${DONE}; n1 tells n2 CATCH-UP 1`,
  'it was given a checkpoint': `${DONE}; n1 tells n2 CHECKPOINT 1`,
  'without effect, late': `${CHOSEN}; n3 posts a t; n1 posts a t; n2 executes entry 1 t`,
  'without effect but on the leader': `${ABORTED}; n1 frees a t; n2 executes decision 1 t`,
  'without effect anywhere': `${ABORTED}; n2 executes decision 1 t`,
};

const READ = (node: string, result = 'read', version = 0) =>
  `c2 reads a ${node}; ${node} answers c2 ${result} ${version}`;
const STALE = {
  'not at all': `${DONE}; ${READ('n1', 'read', 1)}`,
  'a node that reports nothing': `${DONE}; ${READ('n3')}`,
  'it knew better': `${DONE}; ${READ('n1')}`,
  'a follower': `${DONE}; n3 posts c u; ${READ('n3')}`,
  'an old leader': `n3 leads; ${DONE}; ${READ('n3')}`,
  'a new leader': `${DONE}; n3 leads; ${READ('n3', 'refused')}`,
  'a leader behind its follower': `${CHOSEN}; n2 posts a t; ${READ('n1')}`,
  'in doubt': `${VOTED}; n4 posts x t; ${READ('n1')}; n1 posts a t`,
  'the payment comes later': `${CHOSEN}; ${READ('n1')}; n1 posts a t`,
};

const CASES: [string, Record<string, string>, (history: History) => Argument | undefined][] = [
  ['stuck', STUCK, (history) => whyStuck(history, 't')],
  ['waiting', WAITING, (history) => whyWaiting(history, 0, history.length)],
  [
    'restless',
    RESTLESS,
    (history) => whyRestless(history, history.kind.lastIndexOf(history.kindOf('relay', 'send')), history.length),
  ],
  ['given up', { 'done later': DONE }, (history) => whyWaiting(history, 0, played(ASKED).length)],
  [
    'logged',
    {
      nothing: ASKED,
      'hidden votes': 'n1 leads silently',
      proposed: `${ASKED}; n1 proposes entry 1 t`,
      prepared: `${VOTED}; n1 proposes decision 1 t abort`,
      decided: DECIDED,
    },
    (history) => loggedBy(history, 't', { node: 'n2', row: history.length }),
  ],
  [
    'twice',
    {
      'on a backup': `${DONE}; n1 posts b t; n1 posts a u; n2 posts a t; n2 posts a t`,
      'on the leader': `${DONE}; n1 posts a t`,
    },
    (history) => onceOnLeader(history, postingsOf(history).all.at(-1)!),
  ],
  ['behind', BEHIND, (history) => whyBehind(history, 'n2', 't')],
  ['stale', STALE, (history) => whyStale(history, history.kind.indexOf(history.kindOf('client', 'ok')))],
];

/** `SAY_ANEW=1 npx jest checkers/causes` writes the file anew: read what the diff says. */
test('causes are told as they were before, each with the events that show it', () => {
  const said = CASES.flatMap(([kind, scripts, why]) =>
    Object.entries(scripts).map(([name, script]) => {
      const history = played(script);
      return `${[`${kind}: ${name}`, ...spelt(history, why(history))].join('\n  ')}\n`;
    }),
  ).join('');
  const file = join(PACKAGE_ROOT, 'checkers', 'causes', 'causes.said.txt');
  if (process.env.SAY_ANEW) writeFileSync(file, said);
  expect(said).toBe(readFileSync(file, 'utf8'));
});

test.each(Object.entries(STUCK))('causes: what comes later explains nothing: %s', (_, script) => {
  const lines = script.split('; ');
  const whole = played(script);
  for (let count = lines.findIndex((line) => line.startsWith('c1')) + 1; count > 0 && count < lines.length; count++) {
    const part = played(lines.slice(0, count).join('; '));
    expect(whyStuck(whole, 't', part.length)).toEqual(whyStuck(part, 't'));
  }
});
