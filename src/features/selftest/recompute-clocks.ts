import type { EventLine } from '../../history/event.js';
import type { History } from '../../history/history.js';
import { parseExactJson } from '../../history/json/exact-json.js';
import type { BodyFields, EditableEvent } from './editable-event.js';

type Vector = Record<string, number>;

/**
 * Recomputes logical clocks for an edited order of events. A Lamport clock is raised by the minimum needed to stay valid.
 * In a vector clock, the node's own component increases and the others are the join of the consumed messages' clocks.
 */
export function createClockRecomputer({ processes, clock: recorded }: History) {
  const incarnations = processes.map(() => ({
    /** The last Lamport clock after and before the edit, and the highest clock received. */
    clock: Number.NEGATIVE_INFINITY,
    original: Number.NaN,
    highestReceived: Number.NEGATIVE_INFINITY,
    vector: {} as Vector,
    /**
     * The delivered messages in order, the number consumed in order, and the delivery numbers consumed out of order.
     */
    inbox: [] as number[],
    consumed: 0,
    early: new Set<number>(),
  }));
  const sentClocks = new Map<number, { clock: number | undefined; vector: Vector | undefined }>();
  /** Maps the original timestamp of a lock request to the new one, keyed by process and original timestamp. */
  const stamps = new Map<string, number>();

  function mergeMessage(process: number, number: number): void {
    const incarnation = incarnations[process];
    const message = sentClocks.get(incarnation.inbox[number - 1]);
    if (message === undefined || incarnation.early.has(number)) return;
    incarnation.highestReceived = Math.max(incarnation.highestReceived, message.clock ?? incarnation.highestReceived);
    for (const [node, count] of Object.entries(message.vector ?? {}))
      incarnation.vector[node] = Math.max(incarnation.vector[node] ?? 0, count);
  }

  function consume(line: EventLine, { process, v, k }: EditableEvent): void {
    const incarnation = incarnations[process];
    if (v === 'node' && k === 'recv' && line.delivery !== undefined) {
      mergeMessage(process, line.delivery);
      incarnation.early.add(line.delivery);
    }
    const upTo = processes[process].role === 'client' ? incarnation.inbox.length : (line.seen ?? 0);
    while (incarnation.consumed < Math.min(upTo, incarnation.inbox.length))
      mergeMessage(process, ++incarnation.consumed);
  }

  function vectorAt(process: number, given: Vector): Vector {
    const { vector } = incarnations[process];
    const own = processes[process].participant;
    vector[own] = Math.max(given[own] ?? 0, (vector[own] ?? 0) + 1);
    const isSame = Object.keys({ ...vector, ...given }).every((node) => (vector[node] ?? 0) === (given[node] ?? 0));
    return isSame ? given : { ...vector };
  }

  return {
    /** Updates the clocks in `line`. Call this for every event, in the new order. */
    update(line: EventLine, event: EditableEvent): void {
      const { process, id, v, k } = event;
      if (v === 'relay' && k === 'deliver') incarnations[process].inbox.push(event.ref);
      if (process < 0 || line.seq === undefined) return;
      consume(line, event);
      const incarnation = incarnations[process];
      const change: BodyFields = {};
      const { clock, body } = event;
      if (clock !== undefined) {
        const original = id < 0 ? Number.NaN : recorded[id];
        line.clock = Math.max(
          clock,
          incarnation.highestReceived + 1,
          incarnation.clock + (original === incarnation.original ? 0 : 1),
        );
        Object.assign(incarnation, { clock: line.clock, original });
        if (line.clock !== clock) Object.assign(change, { clock: line.clock });
        if (v === 'node') stamps.set(`${process} ${original}`, line.clock);
        const stamp = stamps.get(`${process} ${body.stamp}`);
        if (stamp !== undefined && stamp !== body.stamp) Object.assign(change, { stamp });
      }
      const given = body.vclock as Vector | undefined;
      const vector = given === undefined ? undefined : vectorAt(process, given);
      if (vector !== given) Object.assign(change, { vclock: vector });
      if (k === 'send') sentClocks.set(id, { clock: line.clock, vector });
      if (Object.keys(change).length > 0)
        line.body = JSON.stringify({ ...parseExactJson(String(line.body)), ...change });
    },
  };
}
