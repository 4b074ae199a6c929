import { formatAccount } from '../../../src/history/account-names.js';
import { isDefiniteError } from '../../../src/history/error-codes.js';
import type { History } from '../../../src/history/history.js';
import { operationMeaningOf } from '../../../src/history/meaning.js';
import { traitsOf } from '../../../src/history/traits.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import { type FindingsBuilder, step } from '../../base/findings.js';
import { isRefusedResult } from '../../evidence/calls/classify-reply.js';
import { clientOperationsOf } from '../../evidence/calls/operations.js';
import { clientRepliesOf } from '../../evidence/calls/replies.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { formatIncarnation } from '../../evidence/events/incarnations.js';

type Body = Record<string, unknown>;

/**
 * Reports two replies to one request that cannot both be true: a change is either applied or not, and each version of an
 * account has one balance. A node may repeat a reply, send an indefinite error, or return a newer version the second time.
 * The check covers replies to clients and replies to the harness's final reads.
 */
export function checkContradictoryReplies(findings: FindingsBuilder): void {
  const { history } = findings;
  const operationOf = new Int32Array(history.length).fill(-1);
  for (const { row, operation } of clientRepliesOf(history)) operationOf[row] = operation;
  const isFinal = history.types.map((type) => type === 'dump_ok' || type === 'outcome_ok');
  /** For each request: the first reply that states a definite fact, or -1 once a contradiction has been reported. */
  const first = new Map<number, number>();
  for (const row of rowsOfKind(history, 'relay', 'send')) {
    const request = history.ref[row];
    if (request < 0 || !(isFinal[history.type[row]] || operationOf[row] >= 0)) continue;
    const before = first.get(request) ?? row;
    if (before < 0) continue;
    // Most requests have one reply, so no body is parsed until there is a second.
    const [firstFacts, secondFacts] = [before, row].map((reply) =>
      before === row ? undefined : factsIn(history, history.body(reply), isPlainUpdate(history, operationOf[row])),
    );
    // Later replies are compared with this one if it is the first, or if the earlier one stated nothing definite.
    if (!firstFacts?.size) first.set(request, row);
    const subject =
      firstFacts &&
      [...firstFacts.keys()].find((fact) => secondFacts!.has(fact) && secondFacts!.get(fact) !== firstFacts.get(fact));
    if (subject === undefined) continue;
    first.set(request, -1);
    const operation = operationOf[row];
    const node = formatIncarnation(history, history.process[row]);
    const steps = [step(`${node} sends the first reply`, before), step(`${node} sends the second reply`, row)];
    if (operation < 0) {
      const summary = `${node} sent contradictory replies to a final read: first that ${subject} ${firstFacts!.get(subject)}, then that it ${secondFacts!.get(subject)}.`;
      findings.violation('contradiction', summary, step('the harness sends the final read', request), ...steps);
      continue;
    }
    const { args, client, invoke } = clientOperationsOf(history);
    const { do: kind, tx } = args(operation);
    const name = typeof tx === 'string' ? `${kind} ${tx}` : kind;
    const [one, other] = [before, row].map((reply) => formatReply(history.body(reply)));
    const summary = `${node} sent contradictory replies to ${client(operation)}'s ${name}: first ${one}, then ${other}.`;
    findings.violation(
      'contradiction',
      summary,
      step(`${client(operation)} invokes ${name}`, invoke[operation]),
      ...steps,
    );
  }
}

/**
 * Whether a reply that is no error shows that an operation took effect, although it has no `result`. That holds for the updates of a
 * user's system. But a node that need not tolerate duplicates may take a second copy for another request.
 */
function isPlainUpdate(history: History, operation: number): boolean {
  const { spec } = history.header;
  const { hasOwnOperations, hasStrictEnvelopes, recordsTestedProcesses } = traitsOf(spec);
  if (operation < 0 || !hasOwnOperations || !hasStrictEnvelopes || !recordsTestedProcesses) return false;
  const request = clientOperationsOf(history).args(operation);
  const hasResults = operationMeaningOf(spec, String(request.do))?.results !== undefined;
  return spec.tolerates.duplication && !hasResults && isUpdateIn(spec, request);
}

/** Returns the definite facts in a reply, keyed by subject: the request, a transaction, or a version of an account. */
function factsIn(history: History, body: Body, isUpdate: boolean): Map<string, string> {
  const { type, code, result, outcome, tx, accounts = [body] } = body;
  const facts = new Map<string, string>();
  if (type === 'error' && isDefiniteError(code)) facts.set('the request', 'had no effect');
  if (result === 'applied' || result === 'refused') facts.set('the request', `was ${result}`);
  else if (isUpdate && type !== 'error' && !isRefusedResult(body)) facts.set('the request', 'was applied');
  if (outcome === 'applied' || outcome === 'never')
    facts.set(String(tx), outcome === 'never' ? 'was never applied' : 'was applied');
  for (const entry of Array.isArray(accounts) ? accounts : []) {
    const { account, version, balance } = (entry ?? {}) as Body;
    // Without a version, two balances may describe different states.
    if (typeof version === 'number')
      facts.set(`version ${version} of account ${formatAccount(history, account)}`, `has balance ${balance}`);
  }
  return facts;
}

function formatReply({ type, code, text, result = 'accepted', balance }: Body): string {
  if (type === 'error') return `that it had no effect (error ${code}${typeof text === 'string' ? `: ${text}` : ''})`;
  if (result === 'read') return `that the balance is ${balance}`;
  return `that it was ${result}${typeof balance === 'number' ? ` (balance ${balance})` : ''}`;
}
