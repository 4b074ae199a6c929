import type { Checker } from '../../../checkers/base/checker.js';
import type { EventLine } from '../../../src/history/event.js';
import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import { createSplitMixRandom } from '../transactions/random-transactions.js';

/** A client operation of a random history. `invoke` and `end` are event indexes. */
export interface RandomOperation<Result> {
  client: string;
  /** What an add adds. Undefined for a read. */
  added?: number;
  result?: Result;
  isFinal: boolean;
  outcome: 'ok' | 'fail' | 'info';
  invoke: number;
  end: number;
}

/** A replicated object whose reads are mostly right. `applied` lists what the adds so far have added. */
export interface RandomObject<Result> {
  field: 'element' | 'delta';
  nextAdd(random: (n: number) => number): number;
  read(applied: readonly number[], random: (n: number) => number): Result;
}

const CLIENTS = ['c1', 'c2', 'c3'];

/** Generates a few overlapping adds and reads, followed by overlapping final reads of two clients. */
export function generateWorkload<Result>(seed: number, object: RandomObject<Result>) {
  const random = createSplitMixRandom(seed);
  const operations: RandomOperation<Result>[] = [];
  const events: EventLine[] = [];
  const open = new Map<string, RandomOperation<Result>>();
  const applied: number[] = [];

  function invoke(client: string, added: number | undefined, isFinal = false): void {
    const outcome = added === undefined ? 'ok' : (['ok', 'ok', 'ok', 'info', 'fail'] as const)[random(5)]!;
    const operation = {
      client,
      ...(added !== undefined && { added }),
      isFinal,
      outcome,
      invoke: events.length,
      end: -1,
    };
    const body = added === undefined ? { do: 'read', final: isFinal } : { do: 'add', [object.field]: added };
    events.push({ v: 'client', k: 'invoke', node: client, body: JSON.stringify(body) });
    operations.push(operation);
    open.set(client, operation);
  }

  function complete(operation: RandomOperation<Result>): void {
    const { client, added, outcome } = operation;
    if (added === undefined) operation.result = object.read(applied, random);
    else if (outcome === 'ok' || random(outcome === 'info' ? 2 : 6) === 0) applied.push(added);
    operation.end = events.length;
    events.push({ v: 'client', k: outcome, node: client, body: JSON.stringify({ value: operation.result }) });
    open.delete(client);
  }

  for (let steps = 2 + random(12); steps > 0; steps--) {
    const client = CLIENTS[random(CLIENTS.length)]!;
    if (open.has(client)) complete(open.get(client)!);
    else invoke(client, random(3) === 0 ? undefined : object.nextAdd(random));
  }
  open.forEach(complete);
  for (const client of CLIENTS.slice(1)) invoke(client, undefined, true);
  open.forEach(complete);

  const history = historyFromEvents({ clients: CLIENTS }, events);
  return {
    adds: operations.filter(({ added }) => added !== undefined),
    reads: operations.filter(({ added }) => added === undefined),
    violatedRules: (checker: Checker, consistency: string) =>
      [...new Set(checker.check(history, { consistency }).violations.map(({ rule }) => rule))].sort(),
  };
}
