/**
 * A publication is a message or a local event from a program under test. One scan of them gives two results: violations of the
 * contract, and defects. A defect names the message types or event kinds that other checkers can no longer trust, so that they do
 * not draw conclusions from a body that they would misread.
 *
 *     a reply lacks a required field                     a violation and a defect (`noteDefect`)
 *     a reply has a negative balance                     only a violation, because its meaning is clear
 *     no reply has a field that the system file names    only a defect, because the file is wrong (`noteFileMistake`)
 */

import type { History } from '../../../src/history/history.js';
import { traitsOf } from '../../../src/history/traits.js';
import { type Checker, type Findings, safetyRules } from '../../base/checker.js';
import { endSentence, step } from '../../base/findings.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { formatIncarnation, nodeAt } from '../../evidence/events/incarnations.js';
import type { EvidenceDefect } from '../../evidence/protocols/missing-events.js';
import { isInvariantKind } from '../../evidence/replicas/invariant-events.js';
import { findBodyProblem, hasShortList, isUnreadableBody, summarizeMalformed } from './body-schema.js';
import { checkContradictoryReplies } from './contradictions.js';
import { explainMisnamedField, explainMisnamedReply, listMisnamedEvents } from './misnamed.js';
import { checkOrderHeaders, countDelivery } from './order-headers.js';
import { checkRecvEvents } from './recv-events.js';
import { checkEnvelope, describeGarbled } from './relay-errors.js';
import { checkReplyReference, describeExpectedReply, warnOnReusedIds, withReplySchema } from './replies.js';
import { checkTransactionReplies, findTermsProblem } from './request-terms.js';
import { onRunEvent } from './run-events.js';
import {
  allEvidenceOf,
  createProtocolState,
  noteDefect,
  noteFileMistake,
  type ProtocolState,
  typesOnLink,
} from './state.js';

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
  // Lost state is no reason for a malformed message.
  ignoresLostState: true,
  omitsErrorAdvice: true,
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

function scan(history: History): { findings: Findings } & Pick<ProtocolState, 'defects' | 'incompleteReplies'> {
  const state = createProtocolState(history);
  const { counts, isProgram } = state;
  const deliver = history.kindOf('relay', 'deliver');
  for (let row = 0; row < history.length; row++) {
    const { v, k } = history.kinds[history.kind[row]];
    if (v === 'run') onRunEvent(state, row, k);
    else if (history.kind[row] === deliver) countDelivery(state, row);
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
        history.to[row] < 0 ? allEvidenceOf(state) : { messages: typesOnLink(state, row) },
      );
      state.violation('garbled', endSentence(summary), step(`${node} publishes the payload`, row));
    }
  }
  for (const { name, row, why } of listMisnamedEvents(history))
    noteFileMistake(state, row, 'unknown-type', why, { events: [name] });
  warnOnReusedIds(state);
  if (traitsOf(history.header.spec).hasStrictEnvelopes) checkContradictoryReplies(state);
  checkRecvEvents(state);
  checkTransactionReplies(state);
  return { findings: state.done(counts), defects: state.defects, incompleteReplies: state.incompleteReplies };
}

function onMessage(state: ProtocolState, row: number, node: string): void {
  const { history, spec, violation, contract, counts } = state;
  const type = history.types[history.type[row]] ?? '';
  const to = history.participants[history.to[row]] ?? '';
  const role = state.roles[history.to[row]] ?? 'unknown';
  const message = withReplySchema(history, row, contract.messages.get(type));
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
  checkReplyReference(state, row, node, message);
  if (!(problem ?? mismatch)) return;
  const summary = `${node} sent ${to} a malformed ${type} message: ${problem ?? mismatch}.`;
  violation('malformed', summarizeMalformed(history, row, message.body, summary), sendStep());
}

function onMaelstromMessage(state: ProtocolState, row: number, node: string): void {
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

function onEvent(state: ProtocolState, row: number, node: string, kind: string): void {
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

const ROLE_NAMES = { node: 'a node', client: 'a client', any: 'any participant' } as const;
