import * as fc from 'fast-check';
import type { EventLine } from '../../../src/history/event.js';

/** Tiny random runs, for comparing checkers with brute-force models. */

/** A send or local event of a node. A position is an index into that node's list of events. */
export interface TinyEvent {
  kind: string;
  clock: number;
  /** The messages that the node consumed just before this event, as indices into `messages`. */
  consumed: number[];
}

export interface TinyMessage {
  from: number;
  /** The position of the send event. */
  position: number;
  to: number;
  /** The position of the receiver's first event after the delivery. */
  deliveredBefore: number;
}

export interface TinyRun {
  nodes: string[];
  own: TinyEvent[][];
  messages: TinyMessage[];
  lines: EventLine[];
}

/** One step of a run: the node, a number that selects the action, and a number for any further choice. */
type Choice = [node: number, act: number, pick: number];

export const tinyRunChoices = (max: number, min = 0): fc.Arbitrary<Choice[]> =>
  fc.array(fc.tuple(fc.nat(2), fc.nat(99), fc.nat(9)), { minLength: min, maxLength: max });

/**
 * Generates a run from the choices. Each step sends a message, delivers one that is in flight, or emits a local event
 * whose kind `kindOf` chooses. Each event of a node first consumes some of its delivered messages, in order. `evidence`
 * sets whether nodes report what they consumed, and `clockOf` gives the clocks that they claim.
 */
export function playTinyRun(
  script: readonly Choice[],
  options: {
    kindOf(node: number, pick: number): string;
    clockOf(node: number, pick: number): number;
    evidence: boolean;
  },
): TinyRun {
  const nodes = ['n1', 'n2', 'n3'];
  const run: TinyRun = { nodes, own: [[], [], []], messages: [], lines: [] };
  const inFlight: number[] = [];
  const delivered: number[][] = [[], [], []];
  const consumed = [0, 0, 0];

  function addOwnEvent(node: number, kind: string, pick: number): EventLine {
    const more = Math.min(delivered[node]!.length - consumed[node]!, pick % 3);
    const clock = options.clockOf(node, pick);
    const before = delivered[node]!.slice(consumed[node]!, consumed[node]! + more);
    consumed[node]! += more;
    run.own[node]!.push({ kind, clock, consumed: before });
    return { v: 'node', k: kind, node: nodes[node]!, clock, ...(options.evidence ? { seen: consumed[node]! } : {}) };
  }

  for (const [node, act, pick] of script) {
    if (act < 35) {
      const to = (node + 1 + (pick % 2)) % 3;
      const line = addOwnEvent(node, 'send', pick);
      const position = run.own[node]!.length - 1;
      inFlight.push(run.messages.push({ from: node, position, to, deliveredBefore: -1 }) - 1);
      run.lines.push({ ...line, v: 'relay', k: 'send', to: nodes[to]!, type: `m${run.messages.length}` });
    } else if (act < 70) {
      const message = inFlight.splice(pick % Math.max(inFlight.length, 1), 1)[0];
      if (message === undefined) continue;
      const { from, position, to } = run.messages[message]!;
      run.messages[message]!.deliveredBefore = run.own[to]!.length;
      delivered[to]!.push(message);
      run.lines.push({ v: 'relay', k: 'deliver', node: nodes[to]!, from: nodes[from]!, fromSeq: position + 1 });
    } else run.lines.push(addOwnEvent(node, options.kindOf(node, pick), pick));
  }
  return run;
}

/**
 * Returns the causal past of each event, including the event itself, as a set of `node:position`. Indexed by node and
 * position.
 */
export function causalPastsOf(run: TinyRun): Set<string>[][] {
  const known: Set<string>[][] = run.own.map(() => []);
  const past = (node: number, position: number): Set<string> => {
    const done = known[node]![position];
    if (done !== undefined) return done;
    const all = new Set([`${node}:${position}`]);
    if (position > 0) for (const event of past(node, position - 1)) all.add(event);
    for (const message of run.own[node]![position]!.consumed) {
      const { from, position: sent } = run.messages[message]!;
      for (const event of past(from, sent)) all.add(event);
    }
    known[node]![position] = all;
    return all;
  };
  for (const [node, events] of run.own.entries()) for (const position of events.keys()) past(node, position);
  return known;
}
