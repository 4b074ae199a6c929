import { ERROR_CODES } from '../../../src/history/error-codes.js';
import { RAW_OPERATION } from '../../../src/history/raw-requests.js';
import { type Obligation, obligate } from '../../base/obligation.js';
import { formatErrorRow, quoteReply } from '../../diagnosis/error-rows.js';
import { operationClassesOf } from '../../evidence/calls/operation-classes.js';
import { isExpected } from '../../evidence/calls/operation-steps.js';
import { clientOperationsOf, ENDED_OK } from '../../evidence/calls/operations.js';
import { type RunFacts, sourceOfOperation, systemSourceOf } from './run-facts.js';

/** What a pass against a user's model needs, besides an order of the operations. */
export function listModelObligations(facts: RunFacts): Obligation[] {
  const hasModel = facts.checks.some(({ by, verdict }) => by?.usesModel && verdict === 'pass');
  return hasModel && facts.history.header.host !== 'import'
    ? [...requireSeenRefusals(facts), ...requireMoves(facts)]
    : [];
}

/**
 * A model does not see a request that ended with an error. If the error says "sold out", a system could then refuse any request
 * that it should grant. A conflict between transactions says nothing about the state.
 */
function requireSeenRefusals({ history }: RunFacts): Obligation[] {
  const { ending, args } = clientOperationsOf(history);
  const unseen = operationClassesOf(history).flatMap(({ cause, code, isDeclared }, i) => {
    const isAboutState = (cause === 'data' || cause === 'own') && code !== ERROR_CODES.txnConflict.code;
    return isAboutState &&
      !isDeclared &&
      ending[i] !== ENDED_OK &&
      args(i).do !== RAW_OPERATION &&
      !isExpected(history, i)
      ? i
      : [];
  });
  return [...Map.groupBy(unseen, (i) => args(i).do)].map(([name, [first]]) => {
    const group = `the model did not see an error that "${name}" returned`;
    const why = `${group}: ${quoteReply(history, first)}. If the state decides that answer, give the operation ${formatErrorRow(history, first, '{refused: true}')}, or any other result, and return that from the model. Otherwise use ${formatErrorRow(history, first, 'refused')}`;
    return obligate('check', `the model sees every answer to "${name}"`, sourceOfOperation(history, first)).open(why, {
      group,
      cause: 'defect',
    });
  });
}

/** `anytime` only allows a move, so a system that never makes one would pass every check. Some run of a search or a suite must show one. */
function requireMoves({ history, checks }: RunFacts): Obligation[] {
  const uses = checks.flatMap(({ coverage }) => coverage.usedAnytime ?? []);
  if (uses.length === 0) return [];
  const obligation = obligate(
    'rule',
    "the system makes a move of the model's anytime()",
    systemSourceOf(history, 'model'),
  );
  if (uses.includes(true)) return [obligation.met()];
  const why =
    "no reply showed a move of the model's anytime(), such as an expiry. Either the system never makes one, or the run was too short. If it needs minutes, shorten that time in its configuration";
  return [obligation.note(why, { cause: 'chance', isRequiredOnce: true, isRequiredInSuite: true })];
}
