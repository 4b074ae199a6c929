import { READ_MEANINGS, WRITE_MEANINGS } from '../../history/fold-transactions.js';
import { pickWeighted } from '../../hosts/node-api/random.js';
import type { ClientOperation, GenerationContext } from '../../system/clients/operation.js';
import type { TransactionStep } from '../../system/clients/session.js';

/** The reads and writes of a workload's transactions, on two keys a and b. Each shape lets some anomaly show. */
const SHAPES = [
  // Lost update.
  'ra wa',
  'ra wa',
  // Write skew.
  'ra rb wa',
  'ra rb wa',
  'ra rb wa',
  'rb wa',
  'ra rb wa wb',
  // Fractured and non-repeatable reads.
  'ra rb',
  'ra rb ra',
  'wa wb',
  // A read of an intermediate write, and a transaction that misses its own write.
  'wa rb wa',
  'wa ra',
].map((shape) => shape.split(' '));

/**
 * In ns. Steps take no simulated time, so transactions overlap only if they pause. A store may let a slow transaction expire, so
 * half of them have only short pauses.
 */
const PAUSE = { spread: 2e6, short: 20e6, long: 1e9 };
/** How often a step draws its arguments, so that b differs from a. */
const MAX_KEY_DRAWS = 4;

export interface ShapePorts {
  operations: Readonly<Record<string, ClientOperation>>;
  mix: Readonly<Record<string, number>>;
  /** Reserves the unique values of one step. */
  nextOrdinal(): number;
  mayOverwrite(meaning: string, args: Record<string, unknown>): boolean;
  /** Samples the client's think time. Without it, the steps follow each other at once. */
  think?: ((random: () => number) => number) | undefined;
}

/** Draws the steps of one transaction. */
export function drawTransactionSteps(generation: GenerationContext, ports: ShapePorts): TransactionStep[] {
  const { operations, mix, think } = ports;
  const { draw: drawShared, drawDistinct: draw = drawShared } = generation;
  const meaningOf = (name: string) => operations[name].meaning?.means ?? name;
  function pickOperation(meanings: readonly string[], random: number): string | undefined {
    const names = Object.keys(operations).filter(
      (name) => operations[name].joinsTransaction && meanings.includes(meaningOf(name)),
    );
    const used = names.filter((name) => mix[name] > 0);
    return used.length === 0
      ? names[0]
      : pickWeighted(random, Object.fromEntries(used.map((name) => [name, mix[name]])));
  }
  // In a contended period, all transactions draw the same two keys, and must use them in either order.
  const firstKey = draw('first key') < 0.5 ? 'a' : 'b';
  function drawArguments(name: string, isFirstKey: boolean, step: number): Record<string, unknown> {
    const ordinal = ports.nextOrdinal();
    const drawKey = (nth: number) =>
      operations[name].draw({
        ...generation,
        ordinal,
        draw: (purpose) => drawShared(`${purpose}, key ${nth}`),
        drawDistinct: (purpose) => draw(`${purpose}, step ${step}`),
      });
    const first = drawKey(0);
    let args = first;
    for (let nth = 1; !isFirstKey && nth <= MAX_KEY_DRAWS && args.key === first.key; nth++) args = drawKey(nth);
    return args;
  }
  const longestPause = draw('pace') < 0.5 ? PAUSE.short : PAUSE.long;
  return SHAPES[Math.floor(draw('shape') * SHAPES.length)].flatMap(([kind, key], i) => {
    const name = pickOperation(
      kind === 'r' ? [...READ_MEANINGS, 'scan'] : WRITE_MEANINGS,
      draw(`operation of step ${i}`),
    );
    if (name === undefined) return [];
    const args = drawArguments(name, key === firstKey, i);
    if (!ports.mayOverwrite(meaningOf(name), args)) return [];
    const pause = think && think(() => draw(`think after step ${i}`)) + PAUSE.spread * draw(`pause after step ${i}`);
    return {
      name,
      operation: operations[name],
      arguments: args,
      pause: Math.round(Math.min(pause ?? 0, longestPause)),
    };
  });
}
