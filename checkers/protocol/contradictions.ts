import { isDefinite } from '../../src/history/error-codes.js';
import { answersOf } from '../evidence/answers.js';
import { nameOf } from '../evidence/lives.js';
import { operationsOf } from '../evidence/operations.js';
import { rowsOf } from '../evidence/rows.js';
import { type FindingsBuilder, step } from '../verdict/findings.js';

type Body = Record<string, unknown>;

/**
 * Answers to one request that cannot both be true: a change was made or not, and a version of an account has one balance.
 * A node may repeat itself, may say that it does not know, and may find another state when it looks again. Judged are the
 * answers that clients got, and those by which nodes tell the harness at the end what they hold and know.
 */
export function judgeAnswers(findings: FindingsBuilder): void {
  const { history } = findings;
  const operationOf = new Int32Array(history.length).fill(-1);
  for (const { row, operation } of answersOf(history)) operationOf[row] = operation;
  const isFinal = history.types.map((type) => type === 'dump_ok' || type === 'outcome_ok');
  /** By request: the first answer that says something for certain, and -1 once there was a contradiction. */
  const first = new Map<number, number>();
  for (const row of rowsOf(history, 'relay', 'send')) {
    const request = history.ref[row];
    if (request < 0 || !(isFinal[history.type[row]] || operationOf[row] >= 0)) continue;
    const before = first.get(request) ?? row;
    if (before < 0) continue;
    const [was, is] = [before, row].map((answer) => (before === row ? undefined : factsIn(history.body(answer))));
    if (!was?.size) first.set(request, row);
    const about = was && [...was.keys()].find((fact) => is!.has(fact) && is!.get(fact) !== was.get(fact));
    if (about === undefined) continue;
    first.set(request, -1);
    const operation = operationOf[row];
    const node = nameOf(history, history.process[row]);
    const steps = [step('the first answer', before), step('the second one', row)];
    if (operation < 0) {
      const summary = `at the end ${node} answered one question twice: first that ${about} ${was!.get(about)}, then that it ${is!.get(about)}`;
      findings.violation('contradiction', summary, step('the harness asked', request), ...steps);
      continue;
    }
    const { asked, client, invoke } = operationsOf(history);
    const { do: does, tx } = asked(operation);
    const name = typeof tx === 'string' ? `${does} ${tx}` : does;
    const [one, other] = [before, row].map((answer) => spell(history.body(answer)));
    const summary = `${node} answered ${client(operation)}'s ${name} twice: first ${one}, then ${other}`;
    findings.violation('contradiction', summary, step('the client asked', invoke[operation]), ...steps);
  }
}

/** What an answer says for certain, by what it speaks of: a change that was asked for, versions of accounts. */
function factsIn(body: Body): Map<string, string> {
  const { type, code, result, outcome, tx, accounts = [body] } = body;
  const facts = new Map<string, string>();
  if (type === 'error' && isDefinite(code)) facts.set('it', 'had no effect');
  if (result === 'applied' || result === 'refused') facts.set('it', `was ${result}`);
  if (outcome === 'applied' || outcome === 'never') facts.set(String(tx), `was ${outcome}`);
  for (const entry of Array.isArray(accounts) ? accounts : []) {
    const { account, version, balance } = (entry ?? {}) as Body;
    // Without a version nobody can say that it is the same state.
    if (typeof version === 'number') facts.set(`version ${version} of account ${account}`, `holds ${balance}`);
  }
  return facts;
}

function spell({ type, code, text, result, balance }: Body): string {
  if (type === 'error') return `that it had no effect (error ${code}${typeof text === 'string' ? `: ${text}` : ''})`;
  if (result === 'read') return `that there is ${balance}`;
  return `that it was ${result === 'applied' ? 'done' : result}${typeof balance === 'number' ? `, with ${balance} left` : ''}`;
}
