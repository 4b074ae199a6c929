/**
 * An adapter may turn a response with a status from 400 up into an ordinary result, such as `{denied: true}`. The status then hints
 * that the request has failed unnoticed. If a check has examined that result and holds, it knows better than the status.
 */

import type { History } from '../../../src/history/history.js';
import { parseExactJson } from '../../../src/history/json/exact-json.js';
import { meaningOf } from '../../../src/history/meaning.js';
import { withOwnFields } from '../../../src/history/meaning-view.js';
import type { Checker } from '../../base/checker.js';
import { updateKindsOf } from '../../evidence/bank/updates.js';
import { isOpenBank } from '../../evidence/calls/open-bank.js';
import { operationClassesOf } from '../../evidence/calls/operation-classes.js';
import { operationsReadBy } from '../../evidence/calls/operation-fields.js';
import { clientOperationsOf, ENDED_OK } from '../../evidence/calls/operations.js';
import { listRefusalAlterations } from '../rules/refusals.js';
import type { CheckResult, RunFacts } from './run-facts.js';

/** The answer for each kind of operation and status, because finding it calls the user's code again. */
const answers = new WeakMap<RunFacts, Map<string, boolean>>();

/** Whether the operation has a result with a status from 400 up, and a check has examined such results of its kind. */
export function isCheckedRefusal(facts: RunFacts, operation: number): boolean {
  const { history, checks } = facts;
  const { invoke, ending, args, isHarness, isGiven } = clientOperationsOf(history);
  const classes = operationClassesOf(history);
  const status = findRefusalStatus(history, operation);
  if (status === undefined) return false;
  const name = String(args(operation).do);
  return answers
    .getOrInsertComputed(facts, () => new Map<string, boolean>())
    .getOrInsertComputed(`${status} ${name}`, () => {
      const own = [...invoke.keys()].filter((i) => ending[i] === ENDED_OK && !isHarness(i) && !isGiven(i));
      // A service that refuses everything shows nothing, whatever the checks say.
      if (!own.some((i) => classes[i].class === 'acknowledged')) return false;
      const alike = own.filter((i) => classes[i].code === status && args(i).do === name);
      return alike.length > 0 && checks.some((check) => check.verdict === 'pass' && examines(history, check, alike));
    });
}

function examines(history: History, { request, by }: CheckResult, operations: number[]): boolean {
  if (by?.isCustom || by?.usesModel) return examinesRefusals(withOwnFields(history), by, operations, request.options);
  const { args, result } = clientOperationsOf(history);
  const name = meaningOf(history.header.spec, String(args(operations[0]).do));
  const isBankCheck =
    isOpenBank(history.header) && request.name === 'serializability' && updateKindsOf(history.header.spec).has(name);
  // Built-in checks skip {ok: false}, unless it is a failed comparison.
  const isRead = (i: number) => name === 'cas' || result(i).ok !== false;
  return (isBankCheck || operationsReadBy(request).has(name)) && operations.every(isRead);
}

/** Whether these operations have results with one status from 400 up, and a user's checker distinguishes them from successes. */
export function examinesRefusals(
  history: History,
  checker: Checker,
  operations: readonly number[],
  options = {},
): boolean {
  const [status, ...others] = new Set(operations.map((i) => findRefusalStatus(history, i)));
  if (status === undefined || others.length > 0) return false;
  if (checker.assertsOnRefusals !== undefined) return checker.assertsOnRefusals(history, operations, status);
  const rows = new Set(operations.map((i) => clientOperationsOf(history).end[i]));
  return listRefusalAlterations(status).some(
    (alter) => checker.check(withAlteredBodies(history, rows, alter), options).violations.length > 0,
  );
}

function findRefusalStatus(history: History, operation: number): number | undefined {
  const { code } = operationClassesOf(history)[operation];
  const hasResult = clientOperationsOf(history).ending[operation] === ENDED_OK;
  return hasResult && typeof code === 'number' && code >= 400 ? code : undefined;
}

function withAlteredBodies(history: History, rows: ReadonlySet<number>, alter: (body: unknown) => unknown): History {
  const textOf = (row: number) => JSON.stringify(alter(history.body(row)));
  return {
    ...history,
    body: (row) => (rows.has(row) ? parseExactJson(textOf(row)) : history.body(row)),
    bodyText: (row) => (rows.has(row) ? textOf(row) : history.bodyText(row)),
    readings: new Map(),
  };
}
