import type { BranchConfig } from '../../../../banks/branch-bank/config.js';
import type { EventLine } from '../../../../history/event.js';

/** An event in the output format of phase 2. */
interface LoggedEvent {
  /** ID of the customer request that caused the event. */
  'customer-request-id': number;
  logical_clock: number;
  interface: string;
  comment: string;
}

interface Participant {
  id: number;
  type: 'customer' | 'branch';
  events: LoggedEvent[];
}

/** Collects the events that phase 2 prints: customers' requests, and what branches receive and propagate. */
export interface BranchEventLog {
  onEvent(event: EventLine): void;
  customers(): Participant[];
  branches(): Participant[];
  /** All events with their owners, sorted by (request, clock). */
  all(): object[];
}

/**
 * Retransmissions and duplicate receipts are listed only once, because the assignment assumes reliable links. The
 * spelling `propogate` is the assignment's.
 */
export function createBranchEventLog(
  { customers, branches }: NonNullable<BranchConfig['original']>,
  nodes: readonly string[],
): BranchEventLog {
  const participants = new Map<string, Participant>();
  for (const [index, id] of customers.entries())
    participants.set(`c${index + 1}`, { id, type: 'customer', events: [] });
  for (const [index, node] of nodes.entries())
    participants.set(node, { id: branches[index]!, type: 'branch', events: [] });
  const listed = new Set<string>();
  const nameOf = (participant: string) => {
    const entry = participants.get(participant);
    return entry === undefined ? participant : `${entry.type} ${entry.id}`;
  };
  const ofType = (type: Participant['type']) =>
    [...participants.values()].filter((participant) => participant.type === type);

  function addEvent(node: string, body: Record<string, unknown>, type: string, comment: string): void {
    const { by, seq, request, clock } = body;
    const dedupKey = `${node} ${comment} ${by} ${seq}`;
    if (by !== undefined && listed.has(dedupKey)) return;
    listed.add(dedupKey);
    participants.get(node)!.events.push({
      'customer-request-id': request as number,
      logical_clock: clock as number,
      interface: type.replace('propagate', 'propogate'),
      comment,
    });
  }

  return {
    onEvent(event) {
      const { v, k, node = '', to = '', body = '' } = event;
      if (!participants.has(node)) return;
      if (v === 'relay' && k === 'send' && event.clock !== undefined) {
        const isCustomer = participants.get(node)!.type === 'customer';
        if (!isCustomer && !participants.has(to)) return;
        const comment = isCustomer ? `event_sent from ${nameOf(node)}` : `event_sent to ${nameOf(to)}`;
        addEvent(node, parseBody(body), event.type ?? '', comment);
      } else if (v === 'node' && k === 'receive') {
        const fields = parseBody(body);
        addEvent(node, fields, String(fields.interface), `event_recv from ${nameOf(String(fields.from))}`);
      }
    },
    customers: () => ofType('customer'),
    branches: () => ofType('branch'),
    all: () =>
      [...participants.values()]
        .flatMap(({ id, type, events }) =>
          events.map(({ 'customer-request-id': request, ...rest }) => ({
            id,
            'customer-request-id': request,
            type,
            ...rest,
          })),
        )
        .sort((a, b) => a['customer-request-id'] - b['customer-request-id'] || a.logical_clock - b.logical_clock),
  };
}

function parseBody(body: string | Uint8Array): Record<string, unknown> {
  return JSON.parse(typeof body === 'string' ? body : Buffer.from(body).toString()) as Record<string, unknown>;
}
