import { unreported } from '../src/history/consumption.js';
import { HARNESS, NODE_KINDS } from '../src/history/event.js';
import type { History } from '../src/history/history.js';
import { isNew } from './evidence/kept.js';
import { nameOf, nodeAt } from './evidence/lives.js';
import { rowsOf } from './evidence/rows.js';
import { contractOf, problemIn } from './protocol/body-schema.js';
import { judgeAnswers } from './protocol/contradictions.js';
import { cut, essence } from './protocol/last-words.js';
import { type Checker, type Findings, safety } from './verdict/checker.js';
import { createFindings, step } from './verdict/findings.js';

/**
 * What nodes publish is what the system's contract permits: known types with well-formed bodies, sent to whom they
 * may be sent, replies that answer something, and order evidence that can be true. One pass, O(bytes).
 */
export const protocol: Checker = {
  name: 'protocol',
  says: "nodes publish only well-formed messages that the system's contract permits, and do not die by themselves",
  rules: safety({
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
  const watch = createWatch(history);
  const { counts, isProgram } = watch;
  const deliver = history.kindOf('relay', 'deliver');
  for (let row = 0; row < history.length; row++) {
    const { v, k } = history.kinds[history.kind[row]];
    if (v === 'run') onRunEvent(watch, row, k);
    else if (history.kind[row] === deliver) noteDelivery(watch, row);
    const isOthers = v === 'relay' ? isProgram[history.process[row]] === 1 : v === 'node';
    if (!isOthers || history.position[row] < 0) continue;
    const node = nameOf(history, history.process[row]);
    counts.publications++;
    judgeOrder(watch, row, node);
    if (v === 'node') onEvent(watch, row, node, k);
    else if (k === 'send') onMessage(watch, row, node);
    else {
      const to = history.participants[history.to[row]] ?? 'somebody';
      const summary = `${node} sent ${to} a payload that is no message: ${history.why(row)}`;
      watch.violation('garbled', summary, step('the payload', row));
    }
  }
  remarkOnNumbers(watch);
  judgeAnswers(watch);
  judgeReported(watch);
  return watch.done(counts);
}

type Watch = ReturnType<typeof createWatch>;

function createWatch(history: History) {
  const { spec, nodes, clients } = history.header;
  const perProcess = () => new Int32Array(history.processes.length);
  const hasOwnOrder = new Uint8Array(history.processes.length);
  for (const row of rowsOf(history, 'node', NODE_KINDS.recv)) hasOwnOrder[history.process[row]] = 1;
  return {
    ...createFindings(history),
    spec,
    contract: contractOf(spec),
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
    handed: new Int32Array(history.length),
    /** By process: the msg_ids of its messages. */
    numbers: history.processes.map((): number[] => []),
  };
}

function onRunEvent({ history, violation, isProgram }: Watch, row: number, kind: string): void {
  const why = history.why(row);
  if (kind === 'misprint') violation('misprint', cut(why), step('the line', row));
  if (history.process[row] < 0) return;
  if (kind === 'start') isProgram[history.process[row]] = 1;
  const node = nameOf(history, history.process[row]);
  if (kind === 'misbehaved') violation('misbehaved', `${node} ${cut(why)}`, step('it was caught', row));
  if (kind !== 'exit') return;
  const end = essence(why);
  const summary = `${node} ended by itself${end === '' ? '' : `: ${end}`}`;
  violation('died', summary, step('nobody had asked it to', row));
}

function onMessage(watch: Watch, row: number, node: string): void {
  const { history, spec, violation, contract, counts } = watch;
  const type = history.types[history.type[row]] ?? '';
  const to = history.participants[history.to[row]] ?? '';
  const role = watch.roles[history.to[row]] ?? 'nobody';
  const message = contract.messages.get(type);
  const problem = message && problemIn(watch, row, type, message.body);
  const tell = (rule: string, summary: string) => violation(rule, `${node} sent ${summary}`, step('the message', row));
  counts.messages++;
  watch.numbers[history.process[row]].push(history.msgId[row]);
  judgeEnvelope(watch, row, problem, () => `${node} sent ${to} a message of type ${type}`);
  if (message === undefined) {
    const summary = `${node} sent ${to} a message of type "${type}", which the contract of ${spec.name} does not know`;
    return violation('unknown-type', summary, step(`known are ${Object.keys(spec.messages).join(', ')}`, row));
  }
  if (role === 'nobody') return tell('direction', `the message ${type} to ${to}, who is nobody`);
  const sender = history.processes[history.process[row]].role;
  if ((message.from !== 'any' && message.from !== sender) || (message.to !== 'any' && message.to !== role))
    tell('direction', `the message ${type} to ${to}, which only goes from ${WHO[message.from]} to ${WHO[message.to]}`);
  judgeReply(watch, row, node, message.answers);
  if (problem !== undefined) tell('malformed', `${to} a malformed ${type}: ${problem}`);
}

function onEvent(watch: Watch, row: number, node: string, kind: string): void {
  const { spec, violation, contract, counts } = watch;
  counts.events++;
  const schema = contract.events.get(kind);
  if (schema === undefined) {
    const summary = `${node} reported an event "${kind}", which the contract of ${spec.name} does not know`;
    return violation('unknown-type', summary, step(`known are ${Object.keys(spec.events).join(', ')}`, row));
  }
  const problem = problemIn(watch, row, kind, schema);
  judgeEnvelope(watch, row, problem, () => `${node} reported "${kind}"`);
  if (problem === undefined) return;
  violation('malformed', `${node} reported a malformed "${kind}": ${problem}`, step('the event', row));
}

/** Of several copies of a message the first one counts as the answered one. */
function noteDelivery({ history, deliveries, handed }: Watch, row: number): void {
  const { process, ref } = history;
  const message = ref[row];
  deliveries[process[row]]++;
  if (message >= 0 && (handed[message] === 0 || process[handed[message]] !== process[row])) handed[message] = row;
}

/** Answers are told apart by the numbers of what they answer: one that comes twice breaks no rule by itself. */
function remarkOnNumbers({ history, numbers, warn }: Watch): void {
  for (const [process, used] of numbers.entries()) {
    const ascending = Float64Array.from(used).sort();
    if (ascending.some((number, k) => k > 0 && number === ascending[k - 1]))
      warn(`${nameOf(history, process)} gives several messages one msg_id, so that answers cannot be told apart`);
  }
}

/** What the relay had to complain of, unless it is what is wrong with the body. */
function judgeEnvelope(
  { history, violation }: Watch,
  row: number,
  problem: string | undefined,
  what: () => string,
): void {
  const complaint = history.why(row);
  if (complaint === '' || (problem !== undefined && !complaint.startsWith('its '))) return;
  violation('envelope', `${what()}, but ${complaint}`, step('the relay saw it come', row));
}

function judgeReply(watch: Watch, row: number, node: string, answers: string | undefined): void {
  const { history, violation, counts } = watch;
  const type = history.types[history.type[row]];
  const number = history.inReplyTo[row];
  if (Number.isNaN(number) && answers === undefined && type !== ERROR) return;
  counts.replies++;
  const answered = history.ref[row];
  const answeredType = history.types[history.type[answered]] ?? '';
  if (answered >= 0 && answeredType !== 'init') judgeAnswered(watch, row, answered, node);
  const [asked, told] = [history.tx[answered], history.tx[row]];
  if (asked >= 0 && told >= 0 && asked !== told) {
    const summary = `${node} answered a question about ${history.txName(asked)} by ${type} about ${history.txName(told)}`;
    violation('reply', summary, step('the question', answered), step('the reply', row));
  }
  if (answered >= 0 && (answers === undefined || answers === answeredType)) return;
  const why = Number.isNaN(number)
    ? 'it does not say which message it answers'
    : answered < 0
      ? `${node} never got a message numbered ${number} from there`
      : `what it answers is of type ${answeredType}`;
  const summary = `${node} sent the reply ${type}, which answers no ${answers ?? 'message'}: ${why}`;
  violation('reply', summary, step('what it says it answers', answered), step('the reply', row));
}

/** Who answers a message has consumed it. Nothing follows from when init was. */
function judgeAnswered(watch: Watch, row: number, answered: number, node: string): void {
  const { history, handed, hasOwnOrder } = watch;
  const process = history.process[row];
  const consumed = history.seen[row];
  const number = history.seq[handed[answered]];
  if (consumed < 0 || consumed >= number || hasOwnOrder[process] === 1) return;
  if (history.process[handed[answered]] !== process) return;
  const summary = `${node} claims to have consumed ${consumed} messages, and answers the one that it was handed as number ${number}`;
  watch.violation('impossible-seen', summary, step('what it answers', answered), step('the answer', row));
}

/** Judges Ts-Seq and Ts-Seen, each against what the recorder saw itself. */
function judgeOrder({ history, violation, deliveries, seen, ahead }: Watch, row: number, node: string): void {
  const process = history.process[row];
  const consumed = history.seen[row];
  const isTooFar = consumed > deliveries[process];
  if (isTooFar || (consumed >= 0 && consumed < seen[process])) {
    const but = isTooFar
      ? ` when it had been handed ${deliveries[process]}`
      : `, after it had claimed ${seen[process]}`;
    const summary = `${node} claims to have consumed ${consumed} messages${but}`;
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
function judgeReported({ history, violation }: Watch): void {
  const told = new Set<number>();
  for (const { process, message, row } of unreported(history)) {
    if (!isNew(told, process)) continue;
    const isIt = (other: number) => history.ref[other] === message && history.process[other] === process;
    const delivery = rowsOf(history, 'relay', 'deliver').find(isIt)!;
    const did = history.ref[row] === message ? 'answered' : 'credited';
    const what = `delivery ${history.seq[delivery]}, the ${history.types[history.type[message]]} of ${nodeAt(history, message)}`;
    const summary = `${nameOf(history, process)} reported no recv for ${what}, and ${did} it; it reports others`;
    violation('missing-recv', summary, step('it was delivered', delivery), step(`it was ${did}`, row));
  }
}

const WHO = { node: 'a node', client: 'a client', any: 'anybody' } as const;

/** A message of this type always answers something. */
const ERROR = 'error';
