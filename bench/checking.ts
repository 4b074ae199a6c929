import type { Checker } from '../checkers/core/checker.js';
import { runChecker } from '../checkers/core/run-checker.js';
import type { History } from '../src/history/history.js';
import { parseHistory } from '../src/history/io/read.js';
import { benchAgainstCheckout } from './checking/compare.js';
import { measureSeconds, parseJsonLines } from './parse-lines.js';

const ROUNDS = 3;
const PARSE = 'JSON.parse of the lines';

/** What is judged: a history without a mistake. */
export interface CheckingBenchmark {
  bytes: Uint8Array;
  events: number;
  checkers: readonly Checker[];
  /** What several of the checkers stand on, and which is done once for all. */
  shared?: { name: string; read(history: History): unknown };
  /** The most that all together should take, as a share of JSON.parse, and of memory, in MiB. */
  targets?: { time: number; memory: number };
  /** Another checkout, built, that is to do the same. */
  beside: string | undefined;
}

/**
 * Reads a history and judges it by each checker, and, for comparison, parses its lines with JSON.parse. Prints what was
 * observed, events a second of each step and its share of the time of JSON.parse (the best of three rounds, in turns, in
 * one process), and the most memory that the process had.
 */
export async function benchChecking({
  bytes,
  events,
  checkers,
  shared: first,
  targets: aims,
  beside,
}: CheckingBenchmark): Promise<void> {
  const best = new Map<string, number>();
  const recordTime = (name: string, seconds: number) => best.set(name, Math.min(seconds, best.get(name) ?? seconds));
  const observed: string[] = [];
  let total = Number.POSITIVE_INFINITY;
  for (let round = 0; round < ROUNDS; round++) {
    const parsing = measureSeconds(() => parseJsonLines(bytes));
    recordTime(PARSE, parsing);
    let sum = 0;
    const step = (name: string, action: () => void) => {
      const seconds = measureSeconds(action);
      sum += seconds;
      recordTime(name, seconds);
    };
    let history: History | undefined;
    step('into columns, verified', () => {
      history = parseHistory(bytes, 'bench');
    });
    if (first !== undefined) step(first.name, () => void first.read(history!));
    for (const checker of checkers) {
      step(checker.name, () => {
        const { verdict, reason, coverage } = runChecker(checker, history!);
        if (verdict !== 'pass') {
          throw new Error(`${checker.name}: ${verdict} ${reason ?? ''} on a run without a mistake`);
        }
        if (round > 0) return;
        const counts = Object.entries(coverage.counts).filter(([, count]) => count > 0);
        observed.push(`${checker.name}: ${counts.map(([text, count]) => `${count} ${text}`).join(', ')}`);
      });
    }
    total = Math.min(total, sum);
  }
  console.log(`  ${events} events of ${(bytes.length / events).toFixed(0)} bytes each`);
  for (const text of observed) console.log(`  ${text}`);
  const parsing = best.get(PARSE)!;
  const line = (name: string, seconds: number, target = '') => {
    const rate = `${(events / seconds / 1e6).toFixed(2)}M events/s`;
    console.log(`  ${name.padEnd(26)} ${rate.padStart(16)}   ${(seconds / parsing).toFixed(3)} of JSON.parse${target}`);
  };
  for (const [name, seconds] of best) line(name, seconds);
  const atMost = (target?: number) => (target === undefined ? '' : ` (aim: at most ${target})`);
  line('all together', total, atMost(aims?.time));
  const peak = process.resourceUsage().maxRSS / 1024;
  console.log(`  most memory of this process ${peak.toFixed(0)} MiB, generating included${atMost(aims?.memory)}`);
  const names = checkers.map(({ name }) => name);
  if (beside !== undefined) await benchAgainstCheckout(beside, bytes, names);
}
