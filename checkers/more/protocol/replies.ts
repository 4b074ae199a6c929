import type { MessageSpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { inOwnWords } from '../../../src/history/meaning.js';
import { step } from '../../base/findings.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { clientOperationsOf } from '../../evidence/calls/operations.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { formatIncarnation, nodeAt } from '../../evidence/events/incarnations.js';
import { checkSeenCoversRequest } from './order-headers.js';
import { hasReceivedMsgId } from './received-ids.js';
import { noteDefect, type ProtocolState } from './state.js';

/** Replies are matched to requests by `msg_id`. Reusing an id makes that ambiguous but breaks no rule by itself. */
export function warnOnReusedIds({ history, messageIds, warn }: ProtocolState): void {
  for (const [process, used] of messageIds.entries()) {
    const ascending = Float64Array.from(used).sort();
    if (ascending.some((number, k) => k > 0 && number === ascending[k - 1]))
      warn(
        `${formatIncarnation(history, process)} uses the same msg_id for several messages, so replies to them are ambiguous`,
      );
  }
}

/** Of the operations that share a reply, the one that it answers decides its schema. A program's requests count by their type. */
export function withReplySchema(
  history: History,
  row: number,
  message: MessageSpec | undefined,
): MessageSpec | undefined {
  const request = history.ref[row];
  if (message?.byOperation === undefined || request < 0) return message;
  const name = operationsOfRequests(history).get(request);
  const ofType = Object.values(message.byOperation).filter(
    (one) => one.request === history.types[history.type[request]],
  );
  const own = name !== undefined && Object.hasOwn(message.byOperation, name) ? [message.byOperation[name]] : ofType;
  return own.length === 1 ? { ...message, body: own[0].body } : message;
}

/** For each request of a client: the name of its operation. */
const operationsOfRequests = oncePerHistory((history) => {
  const { invoke, args } = clientOperationsOf(inOwnWords(history));
  const current = new Map<number, string>();
  const names = new Map<number, string | undefined>();
  let next = 0;
  for (const row of rowsOfKind(history, 'relay', 'send')) {
    for (; invoke[next] < row; next++) current.set(history.process[invoke[next]], String(args(next).do));
    if (current.has(history.process[row])) names.set(row, current.get(history.process[row]));
  }
  return names;
});

function listRequestTypes({ answers, alsoAnswers }: MessageSpec): string[] {
  return answers === undefined ? [] : [...(Array.isArray(alsoAnswers) ? alsoAnswers : []), answers];
}

/**
 * Rule `reply`. A reply must refer to a request that its sender received, be of a type that answers that request, and name the same
 * transaction. `request` is the send event of the request, or -1 if `in_reply_to` was not matched with one.
 */
export function checkReplyReference(
  state: ProtocolState,
  row: number,
  node: string,
  message: MessageSpec | undefined,
): void {
  const answers = message?.answers;
  const { history, violation, counts } = state;
  const type = history.types[history.type[row]];
  const number = history.inReplyTo[row];
  // An error must always be a reply.
  if (Number.isNaN(number) && answers === undefined && type !== 'error') return;
  counts.replies++;
  const request = history.ref[row];
  const requestType = history.types[history.type[request]] ?? '';
  if (request >= 0 && requestType !== 'init') checkSeenCoversRequest(state, row, request, node);
  const requestTx = history.tx[request];
  const replyTx = history.tx[row];
  const steps = () => [
    step(request < 0 ? '' : `${nodeAt(history, request)} sends ${requestType}`, request),
    step(`${node} replies with ${type}`, row),
  ];
  if (requestTx >= 0 && replyTx >= 0 && requestTx !== replyTx) {
    const summary = `${node} replied to a request for ${history.txName(requestTx)} with ${type} for a different transaction, ${history.txName(replyTx)}.`;
    if (state.roles[history.to[row]] === 'client')
      noteDefect(state, row, `a "${type}" message for the wrong transaction`, () => ({ messages: [type] }));
    violation('reply', summary, ...steps());
  }
  const takesAny = answers === undefined || message!.alsoAnswers === 'any';
  if (request >= 0 && (takesAny || answers === requestType || message!.alsoAnswers?.includes(requestType))) return;
  if (request < 0 && hasReceivedMsgId(history, row)) return;
  const why = Number.isNaN(number)
    ? 'it has no in_reply_to'
    : request < 0
      ? `${node} never received a message with msg_id ${number} from the recipient`
      : `the message that it refers to has type "${requestType}"`;
  const expected = takesAny ? 'a request' : `a request of type "${listRequestTypes(message!).join('" or "')}"`;
  const summary = `${node} sent a message of type "${type}", which must reply to ${expected}, but ${why}.`;
  violation('reply', summary, ...steps());
}

/** The mistake may as well be in the user's system file, so this says what the file expects, and where. */
export function describeExpectedReply({ header: { spec }, ref, type, types }: History, row: number): string {
  if (spec.definedAt === undefined || ref[row] < 0) return '';
  const request = types[type[ref[row]]];
  const expected = Object.keys(spec.messages).find(
    (name) => request && listRequestTypes(spec.messages[name]).includes(request),
  );
  const place = spec.definedAt[`replyType.${expected}`];
  return expected ? ` The reply to ${request} must have the type "${expected}"${place ? ` (${place})` : ''}.` : '';
}
