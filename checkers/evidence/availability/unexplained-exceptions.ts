import type { History } from '../../../src/history/history.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { traitsOf } from '../../../src/history/traits.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { isException } from '../calls/classify-reply.js';
import { operationClassesOf } from '../calls/operation-classes.js';
import { clientOperationsOf } from '../calls/operations.js';
import { rowsOfKind } from '../events/event-index.js';
import { faultLookupOf, hasFaultOrLoss } from '../faults/fault-lookup.js';
import { requestsByKindOf } from './node-answers.js';
import { BRIEF_RECOVERY } from './thresholds.js';

/**
 * Returns the operations that ended with an undeclared exception at a node that serves their kind. The start of the system
 * explains exceptions until the node has served that kind. A fault does so until it has served the same client again, because
 * each client has to notice its own broken connection.
 */
export function listUnexplainedExceptions(history: History): number[] {
  const { invoke, end, client } = clientOperationsOf(history);
  const classes = operationClassesOf(history);
  if (!classes.some(({ cause }) => cause === 'exception')) return [];
  const unexplained = requestsByKindOf(history).flatMap(({ sent }) => {
    const firstServed = sent.find((i) => classes[i].class === 'acknowledged') ?? Infinity;
    const falseRedirects = findFalseRedirects(history, sent);
    return [...Map.groupBy(sent, client).values()].flatMap((own) => {
      let servedAt = -1;
      return own.filter((i) => {
        if (classes[i].class === 'acknowledged') servedAt = invoke[i];
        return (
          i > firstServed &&
          (isException(classes[i]) || falseRedirects.has(i)) &&
          !mayFaultExplain(history, servedAt, end[i])
        );
      });
    });
  });
  return unexplained.sort((a, b) => a - b);
}

/** An exception may contain a default phrase by accident. It is no redirect if its node keeps alternating on the same request. */
function findFalseRedirects(history: History, sent: readonly number[]): Set<number> {
  const classes = operationClassesOf(history);
  const isServed = (i: number) => classes[i]?.class === 'acknowledged';
  const requestOf = (i: number) => canonicalJson(clientOperationsOf(history).args(i));
  const served = new Set(sent.filter(isServed).map(requestOf));
  const isolated = sent.filter((_, n) => isServed(sent[n - 1]) && isServed(sent[n + 1]));
  return new Set(
    isolated.filter((i) => classes[i].cause === 'exception' && !classes[i].isDeclared && served.has(requestOf(i))),
  );
}

/** In real time, a client notices an exit up to this many ns before the harness does. */
const EXIT_LAG = 500e6;

function hasSupervisedExit(history: History, from: number, to: number): boolean {
  return rowsOfKind(history, 'run', 'member-restart').some(
    (row) => row > from && history.time[row] <= history.time[to] + EXIT_LAG,
  );
}

function mayFaultExplain(history: History, from: number, to: number): boolean {
  if (hasFaultOrLoss(history, from, to) || hasSupervisedExit(history, from, to)) return true;
  const recently = firstAbove(history.time, history.time[to] - BRIEF_RECOVERY) - 1;
  return traitsOf(history.header.spec).hasAdapterErrors && faultLookupOf(history)(recently, to);
}
