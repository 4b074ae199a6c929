import { findErrorRow, listReplyTexts } from '../../../src/history/error-table.js';
import { ownNameFor } from '../../../src/history/meaning.js';
import { traitsOf } from '../../../src/history/traits.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import { type Obligation, obligate } from '../../base/obligation.js';
import { formatErrorRow, quoteReply } from '../../diagnosis/error-rows.js';
import { findSkippedMiss } from '../../evidence/availability/skipped-reads.js';
import { MIN_ATTEMPTS } from '../../evidence/availability/thresholds.js';
import { listUnexplainedExceptions } from '../../evidence/availability/unexplained-exceptions.js';
import { operationClassesOf } from '../../evidence/calls/operation-classes.js';
import { operationsReadBy } from '../../evidence/calls/operation-fields.js';
import { isExpected } from '../../evidence/calls/operation-steps.js';
import { clientOperationsOf, ENDED_OK } from '../../evidence/calls/operations.js';
import { isCheckedRefusal } from './checked-refusals.js';
import { isKeptCrash, isScenarioRun, type RunFacts, sourceOfOperation } from './run-facts.js';

/** Checks skip errors and refusals. Those that may hide a bug stay open until a row of `errors` says what they mean. */
export function listErrorObligations(facts: RunFacts): Obligation[] {
  const { history, isSelection } = facts;
  if (isSelection || !isScenarioRun(history)) return requireMappedMisses(facts);
  return [...requireMappedMisses(facts), ...requireNoExceptions(facts), ...requireAcceptedStatus(facts)];
}

function requireNoExceptions(facts: RunFacts): Obligation[] {
  const { history } = facts;
  const { toleratesErrors, hasAdapterErrors } = traitsOf(history.header.spec);
  // Maelstrom lets a node answer any request with an exception.
  if (toleratesErrors && !hasAdapterErrors) return [];
  const thrown = listUnexplainedExceptions(history).filter(
    (i) => !isExpected(history, i) && !isCheckedRefusal(facts, i),
  );
  // Catching the exception of a crash does not fix it.
  if (thrown.length < (isKeptCrash(history) ? 1 : MIN_ATTEMPTS)) return [];
  const problem = 'ended with an exception that no fault explains';
  const why = `${pluralize(thrown.length, 'request')} ${problem}: ${quoteReply(history, thrown[0])}. If that is a normal answer, add ${formatErrorRow(history, thrown[0], 'refused')} to the system file, with "unknown" if the request may take effect`;
  const obligation = obligate('serving', 'no request ends with an exception', sourceOfOperation(history, thrown[0]));
  return [obligation.open(why, { group: `requests ${problem}`, cause: 'defect' })];
}

/** To a client, a response with the status 401 is a result like any other. */
function requireAcceptedStatus(facts: RunFacts): Obligation[] {
  const { history, author } = facts;
  const { spec } = history.header;
  if (!traitsOf(spec).hasAdapterErrors) return [];
  const { invoke, ending, args, isHarness } = clientOperationsOf(history);
  const classes = operationClassesOf(history);
  const results = [...invoke.keys()].filter((i) => ending[i] === ENDED_OK && !isHarness(i));
  return [...Map.groupBy(results, (i) => String(args(i).do))].flatMap(([name, sent]) => {
    const obligation = obligate('effect', `"${name}" is accepted`, sourceOfOperation(history, sent[0]));
    const isRejected = (i: number) =>
      classes[i].code !== undefined &&
      !isExpected(history, i) &&
      !findErrorRow(spec, name, classes[i].reply!, spec.errorClasses?.[name] ?? {});
    if (!sent.every(isRejected)) return obligation.met();
    const checked = sent.find((i) => isCheckedRefusal(facts, i));
    if (checked !== undefined) {
      const group = `"${name}" was always refused, and your checks accept that`;
      return { ...obligation.met(), why: `${group}. It got ${quoteReply(history, checked)}`, group };
    }
    const why = `"${name}" was never accepted: it got ${quoteReply(history, sent[0])}. If it is meant to be refused, assert that in a rule, or give the operation ${formatErrorRow(history, sent[0], 'refused')}`;
    return obligation.open(why, {
      group: `"${name}" was never accepted`,
      cause: 'chance',
      required: sent.length >= MIN_ATTEMPTS,
      // A lone `cancel` may find nothing to cancel, but no data explains a missing login.
      isRequiredOnce: author === 'search' || classes[sent[0]].cause === 'denied',
    });
  });
}

/**
 * A miss is a read that finds nothing. If it comes back as an error such as "not found", linearizability skips it, and cannot see
 * that a written value was lost. So the system file must say whether that reply means "no value" or a refusal.
 */
function requireMappedMisses({ history, checks }: RunFacts): Obligation[] {
  const request = checks.find(({ checker }) => checker === 'linearizability')?.request;
  const sourceOf = (name: unknown) => history.header.spec.definedAt?.[`operations.${name}`];
  const miss =
    request &&
    findSkippedMiss(
      history,
      [...operationsReadBy(request).keys()].filter((means) => sourceOf(ownNameFor(history.header.spec, means))),
    );
  if (miss === undefined) return [];
  const name = clientOperationsOf(history).args(miss).do;
  const { code, reply } = operationClassesOf(history)[miss];
  const advice =
    code === undefined && listReplyTexts(reply!).length === 0
      ? 'Return {value: null} if there is nothing, and an error to refuse'
      : `If it means that there is no value, give the operation ${formatErrorRow(history, miss, '{value: null}')}. If it is a refusal, use ${formatErrorRow(history, miss, 'refused')}`;
  const why = `"${name}" returned ${quoteReply(history, miss)} after a write, and linearizability skipped it, so lost data would go unnoticed. ${advice}`;
  const obligation = obligate('check', `a check reads every answer to "${name}"`, sourceOf(name)!, !request!.optional);
  return [obligation.open(why, { cause: 'defect' })];
}
