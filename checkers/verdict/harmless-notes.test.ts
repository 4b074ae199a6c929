/** These notes may stand on a pass, because the harm that each could hide fails another rule. Each case breaks a history with one. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseHistory } from '../../src/history/io/read.js';
import { testdataOf } from '../../test/support/checkers/checker-folder.js';
import { CHECKERS } from '../registry.js';
import { runChecker } from './run-checker.js';

interface NoteCase {
  harm: string;
  /** A checker, and one of its histories that passes with the note. */
  fixture: `${string}/${string}`;
  edit?: [from: string | RegExp, to: string];
  caughtBy: `${string}/${string}`;
}

const dump = (at: string, body: object) =>
  [
    { v: 'client', k: 'invoke', node: 'harness', body: { do: 'dump', at } },
    { v: 'client', k: 'ok', node: 'harness', body: { more: false, ...body } },
  ]
    .map((event) => `${JSON.stringify(event)}\n`)
    .join('');

const balances = (all: Record<string, number>) =>
  Object.entries(all).map(([account, balance]) => ({ account, balance, version: 1 }));

test.each<NoteCase>([
  {
    harm: 'an account that moves to a missing cluster is gone',
    fixture: 'money-conservation/pass-moved-to-no-group',
    edit: ['[{"account":"a","version":1,"balance":6}]', '[{"account":"z","version":0,"balance":0}]'],
    caughtBy: 'money-conservation/grand-total',
  },
  {
    harm: 'one cluster holds its half of a transfer for ever',
    fixture: 'money-conservation/pass-held-by-one-group',
    caughtBy: 'lock-safety/left',
  },
  {
    harm: 'a transaction stays in doubt although its coordinator runs',
    fixture: 'atomic-commit/pass-blocked',
    edit: [/.*"crash".*\n/, ''],
    caughtBy: 'lock-safety/left',
  },
  {
    harm: 'a cluster that reports no balance changes never applies its half',
    fixture: 'atomic-commit/pass-half-unreported',
    edit: [/"balance":14.*\n/, `"balance":10}],"more":false}}\n${dump('n1', { accounts: balances({ a: 6 }) })}`],
    caughtBy: 'money-conservation/grand-total',
  },
  {
    harm: 'a node that reports no rollbacks keeps an account frozen',
    fixture: 'resharding/pass-unreported-rollback',
    edit: ['"more":false', '"more":false,"held":[{"tx":"m1","account":"a","change":0}]'],
    caughtBy: 'lock-safety/left',
  },
  {
    harm: 'a replica that reports no blocks misses a transfer',
    fixture: 'replica-agreement/pass-silent-copy',
    edit: [
      /$/,
      dump('n1', { accounts: balances({ n1: 6, n2: 14, n3: 10 }) }) +
        dump('n3', { accounts: balances({ n1: 10, n2: 10, n3: 10 }) }),
    ],
    caughtBy: 'replica-agreement/final-balances',
  },
])('$caughtBy fails if $harm', ({ fixture, edit = ['', ''], caughtBy }) => {
  const [owner, name] = fixture.split('/');
  const [checker, rule] = caughtBy.split('/');
  const text = readFileSync(join(testdataOf(owner), `${name}.jsonl`), 'utf8').replace(...(edit as [string, string]));
  const { violations } = runChecker(CHECKERS[checker], parseHistory(Buffer.from(text), name));
  expect(violations.map((one) => one.rule)).toContain(rule);
});
