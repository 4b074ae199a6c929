import { runChecker } from '../checkers/core/run-checker.js';
import { CHECKERS } from '../checkers/registry.js';
import type { History } from '../src/history/history.js';
import { readJepsen } from '../src/history/import/jepsen/read.js';
import { createLogSource } from '../src/history/import/source.js';
import { parseHistory } from '../src/history/io/read.js';
import { sum } from '../src/support/numbers.js';
import { generateStoreLog, type StoreLoad } from '../test/generators/store-log.js';
import { CLIENT_GUARANTEES } from '../test/support/checkers/store-histories.js';
import { measureSeconds } from './parse-lines.js';

const ROUNDS = 3;
const SMALL = 100_000;
const LARGE = 1_000_000;
const MAX_PARSE_RATIO = 5;
const MAX_GROWTH = 12;

const LOADS: Readonly<Record<string, Omit<StoreLoad, 'operations' | 'format'>>> = {
  'few-keys': { clients: 10, keys: 10, lag: 50 },
  'many-keys': { clients: 10, keys: 50_000, lag: 1000 },
  'many-clients': { clients: 50, keys: 100, lag: 200 },
  'short-processes': { clients: 10, keys: 100, lag: 200, timeoutRate: 0.1 },
  'short-processes-many-keys': { clients: 10, keys: 50_000, lag: 200, timeoutRate: 0.1 },
};

/** Times the four session guarantees and causal order together, on correct logs of a store with unique values. */
export async function benchStores(only: readonly string[] = []): Promise<void> {
  for (const format of ['touchstone', 'renamed', 'jepsen'] as const) {
    for (const [name, load] of Object.entries(LOADS)) {
      if (!only.every((word) => word === format || word === name)) continue;
      const [small, large] = [SMALL, LARGE].map((operations) => measure({ ...load, format, operations }));
      const toParsing = large.checking / large.parsing;
      const growth = large.checking / small.checking;
      const mark = toParsing > MAX_PARSE_RATIO || growth > MAX_GROWTH ? '  MISSED' : '';
      console.log(
        `  ${`${format} ${name}`.padEnd(37)} 1M: parse ${large.parsing.toFixed(2)} s, check ${large.checking.toFixed(2)} s, ` +
          `${toParsing.toFixed(1)} times parsing, ${growth.toFixed(1)} times 100k${mark}`,
      );
    }
  }
  console.log(`  targets: at most ${MAX_PARSE_RATIO} times parsing, and ${MAX_GROWTH} times 100k`);
}

/**
 * Returns the best times of several rounds, in seconds. A round checks a million operations, so it repeats a smaller log and
 * takes the mean. A single short check often ends before the garbage collector has done its share.
 */
function measure(load: StoreLoad): { parsing: number; checking: number } {
  const bytes = generateStoreLog(load);
  const source = createLogSource(bytes, 'bench');
  const repeats = LARGE / load.operations;
  let parsing = Infinity;
  let checking = Infinity;
  for (let round = 0; round < ROUNDS; round++) {
    let history: History;
    function parse(): void {
      history = load.format === 'jepsen' ? readJepsen(source, false) : parseHistory(bytes, 'bench');
    }
    function check(): void {
      for (const name of CLIENT_GUARANTEES) {
        const { verdict, why } = runChecker(CHECKERS[name], history);
        if (verdict !== 'pass') throw new Error(`${name} returned ${verdict} on a correct log: ${why}`);
      }
    }
    const times = Array.from({ length: repeats }, () => [measureSeconds(parse), measureSeconds(check)]);
    parsing = Math.min(parsing, sum(times.map(([seconds]) => seconds)) / repeats);
    checking = Math.min(checking, sum(times.map(([, seconds]) => seconds)) / repeats);
  }
  return { parsing, checking };
}
