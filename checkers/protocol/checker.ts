import { findUnreportedReceives } from '../../src/history/consumption.js';
import { HARNESS, NODE_KINDS } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import { addIfAbsent } from '../analysis/collections.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { formatIncarnation, nodeAt } from '../analysis/incarnations.js';
import { type Checker, type Findings, safetyRules } from '../core/checker.js';
import { createFindings, step } from '../core/findings.js';
import { findBodyProblem, messageContractOf } from './body-schema.js';
import { checkContradictoryReplies } from './contradictions.js';
import { summarizeExit, truncateNodeText } from './exit-summary.js';

/**
 * What nodes publish is what the system's contract permits: known types with well-formed bodies, sent to whom they
 * may be sent, replies that answer something, and order evidence that can be true. One pass, O(bytes).
 */
export const protocol: Checker = {
  name: 'protocol',
  says: "nodes publish only well-formed messages that the system's contract permits, and do not die by themselves",
  rules: safetyRules({
    garbled: 'every payload is a message',
    envelope: 'what comes with a message or event agrees with who sent it, and can be read',
    misbehaved: 'a node keeps to its own subjects, to the protocol of NATS, and within limits',
    'unknown-type': 'messages and local events are of types that the contract names',
    malformed: 'a message or event has the fields that its type asks for, and only whole safe numbers',
    direction: 'a message goes from and to those whom its type allows',
    reply: 'a reply answers a message that its sender got, of the type it is the answer to, about the same transaction',
    contradiction: 'a node does not take back what it has answered to a request',
    'sequence-gap': 'nothing that a node numbered got lost or came twice',
    'impossible-seen':
      'a node claims to have consumed only what was delivered to it, and no less than before or than it answers',
    'missing-recv': 'a node that reports what it takes reports it before it answers, and all of it',
    died: 'a node does not end by itself',
    misprint: 'what a program printed has the form of the original',
  }),
  needs: { publications: 'a message or an event of a node' },
  evidence: "the schemas of the system's spec are valid",
  check,
};

function check(history: History): Findings {
  const state = createState(history);
  const { counts, isProgram } = state;
  const deliver = history.kindOf('relay', 'deliver');
  for (let row = 0; row < history.length; row++) {
    const { v, k } = history.kinds[history.kind[row]];
    if (v === 'run') onRunEvent(state, row, k);
    else if (history.kind[row] === deliver) noteDelivery(state, row);
    const isFromProgram = v === 'relay' ? isProgram[history.process[row]] === 1 : v === 'node';
    if (!isFromProgram || history.position[row] < 0) continue;
    const node = formatIncarnation(history, history.process[row]);
    counts.publications++;
    checkOrderHeaders(state, row, node);
    if (v === 'node') onEvent(state, row, node, k);
    else if (k === 'send') onMessage(state, row, node);
    else {
      const to = history.participants[history.to[row]] ?? 'somebody';
      const summary = `${node} sent ${to} a payload that is no message: ${history.why(row)}`;
      state.violation('garbled', summary, step('the payload', row));
    }
  }
  warnOnReusedIds(state);
  checkContradictoryReplies(state);
  checkRecvEvents(state);
  return state.done(counts);
}

type State = ReturnType<typeof createState>;

function createState(history: History) {
  const { spec, nodes, clients } = history.header;
  const perProcess = () => new Int32Array(history.processes.length);
  const hasOwnOrder = new Uint8Array(history.processes.length);
  for (const row of rowsOfKind(history, 'node', NODE_KINDS.recv)) hasOwnOrder[history.process[row]] = 1;
  return {
    ...createFindings(history),
    spec,
    contract: messageContractOf(spec),
    /** By process: whether it is somebody's program. All nodes are, and the clients that were started. */
    isProgram: Uint8Array.from(history.processes, ({ role }) => Number(role === 'node')),
    counts: { publications: 0, messages: 0, events: 0, replies: 0 },
    /** By participant. */
    roles: history.participants.map((name) =>
      nodes.includes(name) ? 'node' : name === HARNESS || clients.includes(name) ? 'client' : 'nobody',
    ),
    /** How many messages a process was handed and has claimed to have consumed, and how far its numbers are ahead of ours. */
    deliveries: perProcess(),
    seen: perProcess(),
    ahead: perProcess(),
    /** By process: whether it says what it consumes by `recv`, in an order of its own. */
    hasOwnOrder,
    /** By row of a message: its first delivery to the life that it was handed to last; 0: none. */
    firstDelivery: new Int32Array(history.length),
    /** By process: the msg_ids of its messages. */
    messageIds: history.processes.map((): number[] => []),
  };
}

function onRunEvent({ history, violation, isProgram }: State, row: number, kind: string): void {
  const why = history.why(row);
  if (kind === 'misprint') violation('misprint', truncateNodeText(why), step('the line', row));
  if (history.process[row] < 0) return;
  if (kind === 'start') isProgram[history.process[row]] = 1;
  const node = formatIncarnation(history, history.process[row]);
  if (kind === 'misbehaved') violation('misbehaved', `${node} ${truncateNodeText(why)}`, step('it was caught', row));
  if (kind !== 'exit') return;
  const end = summarizeExit(why);
  const summary = `${node} ended by itself${end === '' ? '' : `: ${end}`}`;
  violation('died', summary, step('nobody had asked it to', row));
}

function onMessage(state: State, row: number, node: string): void {
  const { history, spec, violation, contract, counts } = state;
  const type = history.types[history.type[row]] ?? '';
  const to = history.participants[history.to[row]] ?? '';
  const role = state.roles[history.to[row]] ?? 'nobody';
  const message = contract.messages.get(type);
  const problem = message && findBodyProblem(state, row, type, message.body);
  const report = (rule: string, summary: string) =>
    violation(rule, `${node} sent ${summary}`, step('the message', row));
  counts.messages++;
  state.messageIds[history.process[row]].push(history.msgId[row]);
  checkEnvelope(state, row, problem, () => `${node} sent ${to} a message of type ${type}`);
  if (message === undefined) {
    const summary = `${node} sent ${to} a message of type "${type}", which the contract of ${spec.name} does not know`;
    return violation('unknown-type', summary, step(`known are ${Object.keys(spec.messages).join(', ')}`, row));
  }
  if (role === 'nobody') return report('direction', `the message ${type} to ${to}, who is nobody`);
  const sender = history.processes[history.process[row]].role;
  if ((message.from !== 'any' && message.from !== sender) || (message.to !== 'any' && message.to !== role))
    report(
      'direction',
      `the message ${type} to ${to}, which only goes from ${ROLE_NAMES[message.from]} to ${ROLE_NAMES[message.to]}`,
    );
  checkReply(state, row, node, message.answers);
  if (problem !== undefined) report('malformed', `${to} a malformed ${type}: ${problem}`);
}

function onEvent(state: State, row: number, node: string, kind: string): void {
  const { spec, violation, contract, counts } = state;
  counts.events++;
  const schema = contract.events.get(kind);
  if (schema === undefined) {
    const summary = `${node} reported an event "${kind}", which the contract of ${spec.name} does not know`;
    return violation('unknown-type', summary, step(`known are ${Object.keys(spec.events).join(', ')}`, row));
  }
  const problem = findBodyProblem(state, row, kind, schema);
  checkEnvelope(state, row, problem, () => `${node} reported "${kind}"`);
  if (problem === undefined) return;
  violation('malformed', `${node} reported a malformed "${kind}": ${problem}`, step('the event', row));
}

/** Of several copies of a message the first one counts as the answered one. */
function noteDelivery({ history, deliveries, firstDelivery }: State, row: number): void {
  const { process, ref } = history;
  const message = ref[row];
  deliveries[process[row]]++;
  if (message >= 0 && (firstDelivery[message] === 0 || process[firstDelivery[message]] !== process[row]))
    firstDelivery[message] = row;
}

/** Answers are told apart by the numbers of what they answer: one that comes twice breaks no rule by itself. */
function warnOnReusedIds({ history, messageIds, warn }: State): void {
  for (const [process, used] of messageIds.entries()) {
    const ascending = Float64Array.from(used).sort();
    if (ascending.some((number, k) => k > 0 && number === ascending[k - 1]))
      warn(
        `${formatIncarnation(history, process)} gives several messages one msg_id, so that answers cannot be told apart`,
      );
  }
}

/** What the relay had to complain of, unless it is what is wrong with the body. */
function checkEnvelope(
  { history, violation }: State,
  row: number,
  problem: string | undefined,
  what: () => string,
): void {
  const relayError = history.why(row);
  if (relayError === '' || (problem !== undefined && !relayError.startsWith('its '))) return;
  violation('envelope', `${what()}, but ${relayError}`, step('the relay saw it come', row));
}

function checkReply(state: State, row: number, node: string, answers: string | undefined): void {
  const { history, violation, counts } = state;
  const type = history.types[history.type[row]];
  const number = history.inReplyTo[row];
  if (Number.isNaN(number) && answers === undefined && type !== ERROR) return;
  counts.replies++;
  const request = history.ref[row];
  const requestType = history.types[history.type[request]] ?? '';
  if (request >= 0 && requestType !== 'init') checkSeenCoversRequest(state, row, request, node);
  const [requestTx, replyTx] = [history.tx[request], history.tx[row]];
  if (requestTx >= 0 && replyTx >= 0 && requestTx !== replyTx) {
    const summary = `${node} answered a question about ${history.txName(requestTx)} by ${type} about ${history.txName(replyTx)}`;
    violation('reply', summary, step('the question', request), step('the reply', row));
  }
  if (request >= 0 && (answers === undefined || answers === requestType)) return;
  const why = Number.isNaN(number)
    ? 'it does not say which message it answers'
    : request < 0
      ? `${node} never got a message numbered ${number} from there`
      : `what it answers is of type ${requestType}`;
  const summary = `${node} sent the reply ${type}, which answers no ${answers ?? 'message'}: ${why}`;
  violation('reply', summary, step('what it says it answers', request), step('the reply', row));
}

/** Who answers a message has consumed it. Nothing follows from when init was. */
function checkSeenCoversRequest(state: State, row: number, request: number, node: string): void {
  const { history, firstDelivery, hasOwnOrder } = state;
  const process = history.process[row];
  const consumed = history.seen[row];
  const number = history.seq[firstDelivery[request]];
  if (consumed < 0 || consumed >= number || hasOwnOrder[process] === 1) return;
  if (history.process[firstDelivery[request]] !== process) return;
  const summary = `${node} claims to have consumed ${consumed} messages, and answers the one that it was handed as number ${number}`;
  state.violation('impossible-seen', summary, step('what it answers', request), step('the answer', row));
}

/** Judges Ts-Seq and Ts-Seen, each against what the recorder saw itself. */
function checkOrderHeaders({ history, violation, deliveries, seen, ahead }: State, row: number, node: string): void {
  const process = history.process[row];
  const consumed = history.seen[row];
  const isTooFar = consumed > deliveries[process];
  if (isTooFar || (consumed >= 0 && consumed < seen[process])) {
    const detail = isTooFar
      ? ` when it had been handed ${deliveries[process]}`
      : `, after it had claimed ${seen[process]}`;
    const summary = `${node} claims to have consumed ${consumed} messages${detail}`;
    violation('impossible-seen', summary, step('the publication', row));
  } else if (consumed >= 0) seen[process] = consumed;

  const claimed = history.claimedSeq[row];
  const lost = claimed < 0 ? 0 : claimed - history.seq[row] - ahead[process];
  if (lost === 0) return;
  const summary =
    lost > 0
      ? `${lost} publications of ${node} got lost before its number ${claimed}`
      : `${node} numbered a publication ${claimed}, which it had passed`;
  violation('sequence-gap', summary, step('the publication', row));
  ahead[process] += lost;
}

/** Nodes that answer a message, or credit the money in it, and have reported no `recv` for it, though others. Once a life. */
function checkRecvEvents({ history, violation }: State): void {
  const reported = new Set<number>();
  for (const { process, message, row } of findUnreportedReceives(history)) {
    if (!addIfAbsent(reported, process)) continue;
    const isThisDelivery = (other: number) => history.ref[other] === message && history.process[other] === process;
    const delivery = rowsOfKind(history, 'relay', 'deliver').find(isThisDelivery)!;
    const verb = history.ref[row] === message ? 'answered' : 'credited';
    const what = `delivery ${history.seq[delivery]}, the ${history.types[history.type[message]]} of ${nodeAt(history, message)}`;
    const summary = `${formatIncarnation(history, process)} reported no recv for ${what}, and ${verb} it; it reports others`;
    violation('missing-recv', summary, step('it was delivered', delivery), step(`it was ${verb}`, row));
  }
}

const ROLE_NAMES = { node: 'a node', client: 'a client', any: 'anybody' } as const;

/** A message of this type always answers something. */
const ERROR = 'error';
