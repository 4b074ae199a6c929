import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import type { FindingsBuilder } from '../../base/findings.js';
import { endSentence, step } from '../../base/findings.js';
import { listUnansweredRawRequests } from '../../evidence/calls/raw-requests.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { formatIncarnation } from '../../evidence/events/incarnations.js';
import { nameCrash } from './crash-name.js';
import { describeExitCause, truncateNodeText } from './exit-summary.js';

/** Many services exit on purpose when they lose a connection. A supervisor is no remedy for a failed assertion. */
const CONNECTION_WORDS = /connect|socket|ECONN|EPIPE|broken ?pipe|\bEOF|I\/O error|^code 1$/i;
const SUPERVISOR_HINT = ' If you rely on a supervisor to restart it, write "supervised: true" beside its command.';

/** Checks what the harness has recorded about a process: its start, its exit and its misbehaviour. */
export function onRunEvent(
  { history, violation, lazyViolation, isProgram }: FindingsBuilder & { isProgram: Uint8Array },
  row: number,
  kind: string,
): void {
  const why = history.why(row);
  if (kind === 'misprint')
    violation('misprint', endSentence(truncateNodeText(why)), step('the program prints the output', row));
  if (kind === 'member-exit') onExit(`the member ${history.body(row).member}`);
  if (history.process[row] < 0) return;
  if (kind === 'start') isProgram[history.process[row]] = 1;
  const node = formatIncarnation(history, history.process[row]);
  // Earlier releases recorded a flood in this way, but it proves nothing.
  if (kind === 'misbehaved' && history.body(row).isFlood !== true)
    violation(
      'misbehaved',
      endSentence(`${node} ${truncateNodeText(why)}`),
      step(`the harness detects the violation by ${node}`, row),
    );
  // In a cluster, a node is only an adapter. Its exit aborts the run, and says nothing about the servers.
  if (kind === 'exit' && traitsOf(history.header.spec).recordsTestedProcesses) onExit(node);

  function onExit(who: string): void {
    const end = describeExitCause(why);
    const isCrashLoop = kind === 'member-exit' && history.body(row).isCrashLoop === true;
    const what = isCrashLoop
      ? 'is in a crash loop: it kept exiting with no fault active and no new request'
      : 'exited unexpectedly';
    const summary = endSentence(`${who} ${what}${end === '' ? '' : ` (${end})`}`);
    // A NATS client throws when the broker denies it a subject, and its last output rarely says so.
    const isOwn = (other: number) => other < row && history.process[other] === history.process[row];
    const denial = rowsOfKind(history, 'run', 'misbehaved').find(isOwn);
    const cause = denial === undefined ? '' : ` Before that, it ${endSentence(truncateNodeText(history.why(denial)))}`;
    const isAfterFault = rowsOfKind(history, 'fault', 'begin')[0] < row;
    const hint =
      kind === 'member-exit' && !isCrashLoop && isAfterFault && CONNECTION_WORDS.test(end) ? SUPERVISOR_HINT : '';
    const name = nameCrash(why);
    lazyViolation({ rule: 'died', ...(name && { name }) }, () => [
      summary + cause + hint + (kind === 'exit' ? describeRawRequest(history, row) : ''),
      step(`${who} exits without being stopped by the harness`, row),
    ]);
  }
}

/** A node usually handles its requests in order, so the first that it left unanswered is the likeliest cause. Another node may have forwarded it. */
function describeRawRequest(history: History, exit: number): string {
  const node = history.processes[history.process[exit]].participant;
  const requests = listUnansweredRawRequests(history, exit);
  const request = requests.find(({ at }) => at === node) ?? requests[0];
  if (request === undefined) return '';
  const body = truncateNodeText(JSON.stringify(request.body));
  return ` The invalid request ${body} to ${request.at} got no reply. Answer a malformed request with error 12, and an unknown type with error 10.`;
}
