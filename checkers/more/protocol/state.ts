import { harnessOf, NODE_KINDS } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { createFindings, extendFindings } from '../../base/findings.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { messageContractOf } from '../../evidence/events/message-contract.js';
import type { EvidenceDefect } from '../../evidence/protocols/missing-events.js';
import { createClientMessageCheck } from './maelstrom-messages.js';

export type ProtocolState = ReturnType<typeof createProtocolState>;

export function createProtocolState(history: History) {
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

/** Records a publication that fits the description `what`, and the evidence that it makes unreliable. */
export function noteDefect(
  { history, defects }: ProtocolState,
  row: number,
  what: string,
  affected: () => Omit<EvidenceDefect, 'why'>,
): void {
  defects
    .getOrInsertComputed(what, () => ({
      why: `${nodeAt(history, row)} published ${what} (event ${row})`,
      rows: [],
      ...affected(),
    }))
    .rows!.push(row);
}

/** Records a publication that the system file describes wrongly. No check can read it, but its node is not to blame. */
export function noteFileMistake(
  state: ProtocolState,
  row: number,
  rule: string,
  why: string,
  affected: Omit<EvidenceDefect, 'why'>,
): void {
  if (!state.defects.has(why)) state.unjudged(rule, 'bad-evidence', why);
  state.defects.getOrInsertComputed(why, () => ({ why, rows: [], ...affected })).rows!.push(row);
}

/** The types that an unreadable message could stand for: all that its sender may send to its recipient. */
export function typesOnLink({ history, spec, roles }: ProtocolState, row: number): string[] {
  const sender = history.processes[history.process[row]].role;
  const recipient = roles[history.to[row]];
  return Object.entries(spec.messages)
    .filter(([, { from, to }]) => [sender, 'any'].includes(from) && [recipient, 'any'].includes(to))
    .map(([type]) => type);
}

export function allEvidenceOf({ spec }: ProtocolState): Omit<EvidenceDefect, 'why'> {
  return { events: Object.keys(spec.events), messages: Object.keys(spec.messages) };
}
