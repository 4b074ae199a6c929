import { isDefiniteError } from '../../src/history/error-codes.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { formatIncarnation } from '../analysis/incarnations.js';
import { clientOperationsOf } from '../analysis/operations.js';
import { clientRepliesOf } from '../analysis/replies.js';
import { type FindingsBuilder, step } from '../core/findings.js';

type Body = Record<string, unknown>;

/**
 * Answers to one request that cannot both be true: a change was made or not, and a version of an account has one balance.
 * A node may repeat itself, may say that it does not know, and may find another state when it looks again. Judged are the
 * answers that clients got, and those by which nodes tell the harness at the end what they hold and know.
 */
export function checkContradictoryReplies(findings: FindingsBuilder): void {
  const { history } = findings;
  const operationOf = new Int32Array(history.length).fill(-1);
  for (const { row, operation } of clientRepliesOf(history)) operationOf[row] = operation;
  const isFinal = history.types.map((type) => type === 'dump_ok' || type === 'outcome_ok');
  /** By request: the first answer that says something for certain, and -1 once there was a contradiction. */
  const first = new Map<number, number>();
  for (const row of rowsOfKind(history, 'relay', 'send')) {
    const request = history.ref[row];
    if (request < 0 || !(isFinal[history.type[row]] || operationOf[row] >= 0)) continue;
    const before = first.get(request) ?? row;
    if (before < 0) continue;
    const [firstFacts, secondFacts] = [before, row].map((reply) =>
      before === row ? undefined : factsIn(history.body(reply)),
    );
    if (!firstFacts?.size) first.set(request, row);
    const subject =
      firstFacts &&
      [...firstFacts.keys()].find((fact) => secondFacts!.has(fact) && secondFacts!.get(fact) !== firstFacts.get(fact));
    if (subject === undefined) continue;
    first.set(request, -1);
    const operation = operationOf[row];
    const node = formatIncarnation(history, history.process[row]);
    const steps = [step('the first answer', before), step('the second one', row)];
    if (operation < 0) {
      const summary = `at the end ${node} answered one question twice: first that ${subject} ${firstFacts!.get(subject)}, then that it ${secondFacts!.get(subject)}`;
      findings.violation('contradiction', summary, step('the harness asked', request), ...steps);
      continue;
    }
    const { args: asked, client, invoke } = clientOperationsOf(history);
    const { do: does, tx } = asked(operation);
    const name = typeof tx === 'string' ? `${does} ${tx}` : does;
    const [one, other] = [before, row].map((reply) => formatReply(history.body(reply)));
    const summary = `${node} answered ${client(operation)}'s ${name} twice: first ${one}, then ${other}`;
    findings.violation('contradiction', summary, step('the client asked', invoke[operation]), ...steps);
  }
}

/** What an answer says for certain, by what it speaks of: a change that was asked for, versions of accounts. */
function factsIn(body: Body): Map<string, string> {
  const { type, code, result, outcome, tx, accounts = [body] } = body;
  const facts = new Map<string, string>();
  if (type === 'error' && isDefiniteError(code)) facts.set('it', 'had no effect');
  if (result === 'applied' || result === 'refused') facts.set('it', `was ${result}`);
  if (outcome === 'applied' || outcome === 'never') facts.set(String(tx), `was ${outcome}`);
  for (const entry of Array.isArray(accounts) ? accounts : []) {
    const { account, version, balance } = (entry ?? {}) as Body;
    // Without a version nobody can say that it is the same state.
    if (typeof version === 'number') facts.set(`version ${version} of account ${account}`, `holds ${balance}`);
  }
  return facts;
}

function formatReply({ type, code, text, result, balance }: Body): string {
  if (type === 'error') return `that it had no effect (error ${code}${typeof text === 'string' ? `: ${text}` : ''})`;
  if (result === 'read') return `that there is ${balance}`;
  return `that it was ${result === 'applied' ? 'done' : result}${typeof balance === 'number' ? `, with ${balance} left` : ''}`;
}
