import { harnessOf, NODE_KINDS } from '../../src/history/event.js';
import type { MessageSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { traitsOf } from '../../src/history/traits.js';
import { getOrCreate } from '../../src/support/collections.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { formatIncarnation, nodeAt } from '../analysis/incarnations.js';
import type { EvidenceDefect } from '../analysis/missing-events.js';
import { oncePerHistory } from '../analysis/once-per-history.js';
import { type Checker, type Findings, safetyRules } from '../core/checker.js';
import { createFindings, endSentence, extendFindings, step } from '../core/findings.js';
import { isInvariantKind } from '../invariants/events.js';
import {
  findBodyProblem,
  hasShortList,
  isUnreadableBody,
  messageContractOf,
  summarizeMalformed,
} from './body-schema.js';
import { checkContradictoryReplies } from './contradictions.js';
import { createClientMessageCheck } from './maelstrom-messages.js';
import { explainMisnamedField, explainMisnamedReply } from './misnamed.js';
import { hasReceivedMsgId } from './received-ids.js';
import { checkRecvEvents } from './recv-events.js';
import { checkEnvelope, describeGarbled } from './relay-errors.js';
import { checkTransactionReplies, findTermsProblem } from './request-terms.js';
import { onRunEvent } from './run-events.js';

/**
 * Checks that nodes follow the system's message contract: known types, well-formed bodies, permitted senders and
 * recipients, replies that match a request, and order evidence that is consistent with the history. One pass, O(bytes).
 */
export const protocol: Checker = {
  name: 'protocol',
  says: "nodes publish only well-formed messages that the system's contract permits, and do not exit unexpectedly",
  rules: safetyRules({
    garbled: 'every payload can be parsed as a message',
    envelope: 'the envelope and headers of a message or event are well-formed and match its actual sender',
    misbehaved: 'a node uses only its own subjects, follows the NATS protocol, and stays within its limits',
    'unknown-type': 'every message type and local event kind is defined in the contract',
    malformed:
      'every message and local event matches its schema, the existing accounts and its request, and all its numbers are safe integers',
    direction: 'every message has a sender and a recipient that its type allows',
    reply: 'a reply refers to a request that its sender received, of the matching type and for the same transaction',
    contradiction: 'a node never sends contradictory replies to one request',
    'sequence-gap': "a node's sequence numbers (Ts-Seq) have no gaps or repeats",
    'impossible-seen':
      "a node's consumed count (Ts-Seen) never decreases, never exceeds its deliveries, and includes every request that the node has replied to",
    'missing-recv': 'a node that uses recv events reports one for each message before acting on it',
    died: 'a node does not exit unexpectedly',
    misprint: "a program's output matches the assignment's output format",
  }),
  needs: { publications: 'a message or local event from a node' },
  evidence: "the schemas in the system's spec are valid",
  readsRecordedEvents: true,
  check: (history) => scanOf(history).findings,
};

/** The publications that other checkers would misread or overlook: malformed, unknown, garbled and lost ones. */
export function unreadablePublicationsOf(history: History): readonly EvidenceDefect[] {
  return [...scanOf(history).defects.values()];
}

/** Describes the first reply to a client that is readable, but lists too little. */
export function findIncompleteReply(history: History): string | undefined {
  return scanOf(history).incompleteReplies[0];
}

const scanOf = oncePerHistory(scan);

function scan(history: History): { findings: Findings } & Pick<State, 'defects' | 'incompleteReplies'> {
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
    else if (k === 'send') (traitsOf(state.spec).hasStrictEnvelopes ? onMessage : onMaelstromMessage)(state, row, node);
    else {
      const to = history.participants[history.to[row]];
      const summary = `${node} ${describeGarbled(to, history.why(row))}`;
      noteDefect(state, row, 'a payload that cannot be parsed', () =>
        history.to[row] < 0 ? everything(state) : { messages: typesOnLink(state, row) },
      );
      state.violation('garbled', endSentence(summary), step(`${node} publishes the payload`, row));
    }
  }
  warnOnReusedIds(state);
  if (traitsOf(history.header.spec).hasStrictEnvelopes) checkContradictoryReplies(state);
  checkRecvEvents(state);
  checkTransactionReplies(state);
  return { findings: state.done(counts), defects: state.defects, incompleteReplies: state.incompleteReplies };
}

type State = ReturnType<typeof createState>;

function createState(history: History) {
  const { spec, nodes, clients } = history.header;
  const perProcess = () => new Int32Array(history.processes.length);
  const hasOwnOrder = new Uint8Array(history.processes.length);
  for (const row of rowsOfKind(history, 'node', NODE_KINDS.recv)) hasOwnOrder[history.process[row]] = 1;
  const findings = createFindings(history);
  return extendFindings(findings, {
    checkClientMessage: createClientMessageCheck(findings),
    spec,
    contract: messageContractOf(spec),
    /**
     * For each process: whether it is a program under test. This covers all nodes, and clients that run as processes.
     */
    isProgram: Uint8Array.from(history.processes, ({ role }) => Number(role === 'node')),
    /** The unreadable publications, by the description of their defect. */
    defects: new Map<string, EvidenceDefect>(),
    incompleteReplies: [] as string[],
    counts: { publications: 0, messages: 0, events: 0, replies: 0 },
    /** The role of each participant. */
    roles: history.participants.map((name) =>
      nodes.includes(name)
        ? 'node'
        : name === harnessOf(history.header) || clients.includes(name)
          ? 'client'
          : 'unknown',
    ),
    /** For each process: the number of messages delivered to it. */
    deliveries: perProcess(),
    /** For each process: its latest Ts-Seen. */
    seen: perProcess(),
    /** For each process: how far its Ts-Seq is ahead of the recorder's count. */
    ahead: perProcess(),
    /** For each process: whether it chooses its own consumption order and reports it with `recv` events. */
    hasOwnOrder,
    /** For each message: its first delivery to the latest incarnation that received it, or 0. */
    firstDelivery: new Int32Array(history.length),
    /** For each process: the `msg_id` of every message it sent. */
    messageIds: history.processes.map((): number[] => []),
  });
}

function onMessage(state: State, row: number, node: string): void {
  const { history, spec, violation, contract, counts } = state;
  const type = history.types[history.type[row]] ?? '';
  const to = history.participants[history.to[row]] ?? '';
  const role = state.roles[history.to[row]] ?? 'unknown';
  const message = contract.messages.get(type);
  const isInternal =
    traitsOf(spec).allowsUndeclaredNames && role === 'node' && history.processes[history.process[row]].role === 'node';
  // The nodes of an open system may also forward a client's request, or its reply, unchanged.
  const isUnlisted = message === undefined && spec.listsAllMessages === true;
  if (isInternal && !isUnlisted && (message?.from !== 'node' || message.to !== 'node')) {
    counts.messages++;
    return checkEnvelope(state, row, undefined, () => `${node} sent ${to} a message of type "${type}"`);
  }
  const problem = message && findBodyProblem(state, row, type, message.body);
  const sendStep = () => step(`${node} sends ${type} to ${to}`, row);
  const report = (rule: string, summary: string) => violation(rule, `${node} sent ${summary}.`, sendStep());
  counts.messages++;
  if (traitsOf(spec).prescribesProtocol) state.messageIds[history.process[row]].push(history.msgId[row]);
  checkEnvelope(state, row, problem, () => `${node} sent ${to} a message of type "${type}"`);
  if (message === undefined && traitsOf(spec).allowsUndeclaredNames && role === 'unknown')
    return report('direction', `a message of type "${type}" to ${to}, which is neither a node nor a client`);
  if (message === undefined) {
    const mistake = explainMisnamedReply(history, row);
    if (mistake) return noteFileMistake(state, row, 'unknown-type', mistake, { messages: [type] });
    noteDefect(state, row, `a message of the unknown type "${type}"`, () => ({
      messages: [type, ...typesOnLink(state, row)],
    }));
    const summary = `${node} sent ${to} a message of type "${type}", which the ${spec.name} contract does not define.`;
    return violation(
      'unknown-type',
      `${summary}${describeExpectedReply(history, row)}`,
      step(`${node} sends "${type}" (known types: ${Object.keys(spec.messages).join(', ')})`, row),
    );
  }
  const mistake = problem && explainMisnamedField(history, row, message.body);
  if (mistake) return noteFileMistake(state, row, 'malformed', mistake, { messages: [type] });
  const mismatch = problem === undefined ? findTermsProblem(history, row, message.body) : undefined;
  if (mismatch !== undefined || (problem !== undefined && isUnreadableBody(history, row, message.body)))
    noteDefect(state, row, `a malformed "${type}" message`, () => ({ messages: [type] }));
  else if (problem !== undefined && role === 'client' && hasShortList(history.body(row), message.body))
    state.incompleteReplies.push(`${nodeAt(history, row)} published an incomplete "${type}" message (event ${row})`);
  if (role === 'unknown')
    return report('direction', `a message of type "${type}" to ${to}, which is neither a node nor a client`);
  const sender = history.processes[history.process[row]].role;
  if ((message.from !== 'any' && message.from !== sender) || (message.to !== 'any' && message.to !== role))
    report(
      'direction',
      `a message of type "${type}" to ${to}, but this message type may only go from ${ROLE_NAMES[message.from]} to ${ROLE_NAMES[message.to]}`,
    );
  checkReply(state, row, node, message);
  if (!(problem ?? mismatch)) return;
  const summary = `${node} sent ${to} a malformed ${type} message: ${problem ?? mismatch}.`;
  violation('malformed', summarizeMalformed(history, row, message.body, summary), sendStep());
}

function onMaelstromMessage(state: State, row: number, node: string): void {
  const { history, violation, contract, counts } = state;
  const type = history.types[history.type[row]];
  const to = history.participants[history.to[row]];
  const role = state.roles[history.to[row]];
  counts.messages++;
  if (role === 'node' || history.header.services?.includes(to)) return;
  const report = (rule: string, summary: string) =>
    violation(rule, `${node} sent ${summary}.`, step(`${node} sends ${type} to ${to}`, row));
  if (role === 'unknown')
    return report('direction', `a message of type "${type}" to ${to}, which is not a node, a client or a service`);
  counts.replies++;
  const message = contract.messages.get(type);
  const problem = state.checkClientMessage(row, message);
  if (problem === undefined) return;
  if (isUnreadableBody(history, row, message!.body))
    noteDefect(state, row, `a malformed "${type}" message`, () => ({ messages: [type] }));
  report('malformed', `${to} a malformed ${type} message: ${problem}`);
}

/** The mistake may as well be in the user's system file, so this says what the file expects, and where. */
function describeExpectedReply({ header: { spec }, ref, type, types }: History, row: number): string {
  if (spec.definedAt === undefined || ref[row] < 0) return '';
  const request = types[type[ref[row]]];
  const expected = Object.keys(spec.messages).find(
    (name) => request && listRequestTypes(spec.messages[name]).includes(request),
  );
  const place = spec.definedAt[`replyType.${expected}`];
  return expected ? ` The reply to ${request} must have the type "${expected}"${place ? ` (${place})` : ''}.` : '';
}

function onEvent(state: State, row: number, node: string, kind: string): void {
  const { history, spec, violation, contract, counts } = state;
  counts.events++;
  const schema = contract.events.get(kind);
  if (schema === undefined && (traitsOf(spec).allowsUndeclaredNames || isInvariantKind(spec, kind))) return;
  if (schema === undefined) {
    noteDefect(state, row, `an event of the unknown kind "${kind}"`, () => ({
      events: [kind, ...Object.keys(spec.events)],
    }));
    const summary = `${node} reported the event "${kind}", which the ${spec.name} contract does not define.`;
    return violation(
      'unknown-type',
      summary,
      step(`${node} reports "${kind}" (known kinds: ${Object.keys(spec.events).join(', ')})`, row),
    );
  }
  const problem = findBodyProblem(state, row, kind, schema);
  checkEnvelope(state, row, problem, () => `${node} reported "${kind}"`);
  const mistake = problem && explainMisnamedField(history, row, schema);
  if (mistake) return noteFileMistake(state, row, 'malformed', mistake, { events: [kind] });
  const mismatch = problem === undefined ? findTermsProblem(history, row, schema) : undefined;
  if (problem === undefined && mismatch === undefined) return;
  if (mismatch !== undefined || isUnreadableBody(history, row, schema))
    noteDefect(state, row, `a malformed "${kind}" event`, () => ({ events: [kind] }));
  const summary = `${node} reported a malformed "${kind}" event: ${problem ?? mismatch}.`;
  violation('malformed', summarizeMalformed(history, row, schema, summary), step(`${node} reports "${kind}"`, row));
}

/** Records a publication that fits the description `what`, and the evidence that it makes unreliable. */
function noteDefect(
  { history, defects }: State,
  row: number,
  what: string,
  affected: () => Omit<EvidenceDefect, 'why'>,
): void {
  getOrCreate(defects, what, () => ({
    why: `${nodeAt(history, row)} published ${what} (event ${row})`,
    rows: [],
    ...affected(),
  })).rows!.push(row);
}

/** Records a publication that the system file describes wrongly. No check can read it, but its node is not to blame. */
function noteFileMistake(
  state: State,
  row: number,
  rule: string,
  why: string,
  affected: Omit<EvidenceDefect, 'why'>,
): void {
  if (!state.defects.has(why)) state.unjudged(rule, 'bad-evidence', why);
  getOrCreate(state.defects, why, () => ({ why, rows: [], ...affected })).rows!.push(row);
}

/** The types that an unreadable message could stand for: all that its sender may send to its recipient. */
function typesOnLink({ history, spec, roles }: State, row: number): string[] {
  const sender = history.processes[history.process[row]].role;
  const recipient = roles[history.to[row]];
  return Object.entries(spec.messages)
    .filter(([, { from, to }]) => [sender, 'any'].includes(from) && [recipient, 'any'].includes(to))
    .map(([type]) => type);
}

function everything({ spec }: State): Omit<EvidenceDefect, 'why'> {
  return { events: Object.keys(spec.events), messages: Object.keys(spec.messages) };
}

/** If a message is delivered more than once, a reply is taken to refer to the first copy. */
function noteDelivery({ history, deliveries, firstDelivery }: State, row: number): void {
  const { process, ref } = history;
  const message = ref[row];
  deliveries[process[row]]++;
  if (message >= 0 && (firstDelivery[message] === 0 || process[firstDelivery[message]] !== process[row]))
    firstDelivery[message] = row;
}

/** Replies are matched to requests by `msg_id`. Reusing an id makes that ambiguous but breaks no rule by itself. */
function warnOnReusedIds({ history, messageIds, warn }: State): void {
  for (const [process, used] of messageIds.entries()) {
    const ascending = Float64Array.from(used).sort();
    if (ascending.some((number, k) => k > 0 && number === ascending[k - 1]))
      warn(
        `${formatIncarnation(history, process)} uses the same msg_id for several messages, so replies to them are ambiguous`,
      );
  }
}

function listRequestTypes({ answers, alsoAnswers }: MessageSpec): string[] {
  return answers === undefined ? [] : [...(Array.isArray(alsoAnswers) ? alsoAnswers : []), answers];
}

function checkReply(state: State, row: number, node: string, message: MessageSpec | undefined): void {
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

/** A node that replies to a message has consumed it, so its Ts-Seen must cover that delivery. `init` is exempt. */
function checkSeenCoversRequest(state: State, row: number, request: number, node: string): void {
  const { history, firstDelivery, hasOwnOrder } = state;
  const process = history.process[row];
  const consumed = history.seen[row];
  const number = history.seq[firstDelivery[request]];
  if (consumed < 0 || consumed >= number || hasOwnOrder[process] === 1) return;
  if (history.process[firstDelivery[request]] !== process) return;
  const summary = `${node} replied to delivery ${number}, but its count of consumed messages (Ts-Seen) was only ${consumed}.`;
  state.violation(
    'impossible-seen',
    summary,
    step(`${nodeAt(history, request)} sends the request`, request),
    step(`${node} replies with Ts-Seen ${consumed}`, row),
  );
}

/** Checks the Ts-Seq and Ts-Seen headers against the recorder's own counts. */
function checkOrderHeaders(state: State, row: number, node: string): void {
  const { history, violation, deliveries, seen, ahead } = state;
  const process = history.process[row];
  const consumed = history.seen[row];
  const isTooFar = consumed > deliveries[process];
  if (isTooFar || (consumed >= 0 && consumed < seen[process])) {
    const detail = isTooFar
      ? `its number of deliveries was only ${deliveries[process]}`
      : `it had already reported ${seen[process]}`;
    const summary = `${node} reported a count of ${consumed} consumed messages (Ts-Seen), but ${detail}.`;
    violation('impossible-seen', summary, step(`${node} publishes with Ts-Seen ${consumed}`, row));
  } else if (consumed >= 0) seen[process] = consumed;

  const claimed = history.claimedSeq[row];
  const lost = claimed < 0 ? 0 : claimed - history.seq[row] - ahead[process];
  if (lost === 0) return;
  const why = `a publication of ${node} was lost before event ${row}`;
  if (lost > 0) getOrCreate(state.defects, 'lost', () => ({ why, ...everything(state) }));
  const cause =
    lost > 0
      ? `${lost === 1 ? 'One publication was' : `${lost} publications were`} lost.`
      : 'Sequence numbers must increase.';
  const summary = `${node} published with sequence number (Ts-Seq) ${claimed}, but ${claimed - lost} was expected. ${cause}`;
  violation('sequence-gap', summary, step(`${node} publishes with Ts-Seq ${claimed}`, row));
  ahead[process] += lost;
}

const ROLE_NAMES = { node: 'a node', client: 'a client', any: 'any participant' } as const;
