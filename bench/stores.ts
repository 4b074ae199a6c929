import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { inTempDir } from '../test/campaigns/temp-dir.js';
import { generateStoreLog, type StoreLoad } from '../test/generators/store-log.js';
import { CLIENT_GUARANTEES } from '../test/support/checkers/store-histories.js';
import type { CheckingCosts, CheckingRequest } from './checking/worker.js';
import { startCheckoutWorker } from './compare-checkouts.js';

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
      const small = await measure({ ...load, format, operations: SMALL });
      const large = await measure({ ...load, format, operations: LARGE });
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

/** Returns the best CPU times of several rounds, in seconds. Each round starts a new process, as a user's command does. */
function measure(load: StoreLoad): Promise<{ parsing: number; checking: number }> {
  return inTempDir(async (folder) => {
    const file = join(folder, load.format === 'jepsen' ? 'history.edn' : 'history.jsonl');
    writeFileSync(file, generateStoreLog(load));
    const rounds: CheckingCosts[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      const worker = startCheckoutWorker<CheckingRequest, CheckingCosts>('bench/checking/worker.ts', [
        PACKAGE_ROOT,
        file,
      ]);
      rounds.push(await worker.request({ checkers: [...CLIENT_GUARANTEES] }));
      worker.close();
    }
    return {
      parsing: Math.min(...rounds.map(({ reading }) => reading)) / 1000,
      checking: Math.min(...rounds.map(({ checking }) => checking)) / 1000,
    };
  });
}
