import type { Checker } from '../checkers/base/checker.js';
import { runChecker } from '../checkers/verdict/run-checker.js';
import type { History } from '../src/history/history.js';
import { parseHistory } from '../src/history/io/read.js';
import { benchAgainstCheckout } from './checking/compare.js';
import { measureSeconds, parseJsonLines } from './parse-lines.js';

const ROUNDS = 3;
const PARSE = 'JSON.parse of each line';

/** A history that passes all the given checkers. */
export interface CheckingBenchmark {
  bytes: Uint8Array;
  events: number;
  checkers: readonly Checker[];
  /** An analysis that several checkers share. It is timed separately and runs only once. */
  shared?: { name: string; read(history: History): unknown };
  /** The maximum total time, as a multiple of the JSON.parse time, and the maximum memory in MiB. */
  targets?: { time: number; memory: number };
  /** The folder of another built checkout to compare with. */
  beside: string | undefined;
}

/**
 * Times parsing a history and running each checker on it, with JSON.parse of each line as the baseline. Prints each
 * checker's coverage counts, each step's events per second and time relative to the baseline (best of three interleaved
 * rounds in one process), and the peak memory of the process. Returns the best total in seconds.
 */
export async function benchChecking({
  bytes,
  events,
  checkers,
  shared,
  targets,
  beside,
}: CheckingBenchmark): Promise<number> {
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
    step('parse and verify', () => {
      history = parseHistory(bytes, 'bench');
    });
    if (shared !== undefined) step(shared.name, () => void shared.read(history!));
    for (const checker of checkers) {
      step(checker.name, () => {
        const { verdict, reason, coverage } = runChecker(checker, history!);
        if (verdict !== 'pass') {
          throw new Error(`${checker.name} returned ${verdict} ${reason ?? ''} on a correct history`);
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
  const atMost = (target?: number) => (target === undefined ? '' : ` (target: at most ${target})`);
  line('total', total, atMost(targets?.time));
  const peak = process.resourceUsage().maxRSS / 1024;
  console.log(`  peak memory ${peak.toFixed(0)} MiB, including history generation${atMost(targets?.memory)}`);
  const names = checkers.map(({ name }) => name);
  if (beside !== undefined) await benchAgainstCheckout(beside, bytes, names);
  return total;
}
