import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as RunCheckers from '../../checkers/verdict/run-checkers.js';
import type * as Jepsen from '../../src/features/logs/formats/jepsen/read.js';
import type { History } from '../../src/history/history.js';
import type * as Read from '../../src/history/io/read.js';
import type * as Source from '../../src/history/logs/source.js';
import { cpuMillisOf } from '../compare-checkouts.js';

export interface CheckingRequest {
  checkers: string[];
}

/** CPU time in milliseconds. */
export interface CheckingCosts {
  reading: number;
  checking: number;
}

/** Child process, started as `worker.js FOLDER FILE`. Reads and checks a history using the built checkout in FOLDER. */
const [folder, file] = process.argv.slice(2) as [string, string];
const { runCheckers } = (await import(join(folder, 'dist/checkers/verdict/run-checkers.js'))) as typeof RunCheckers;
const { parseHistory } = (await import(join(folder, 'dist/src/history/io/read.js'))) as typeof Read;
const bytes = readFileSync(file);
const read = file.endsWith('.edn') ? await importJepsenReader() : () => parseHistory(bytes, file);

async function importJepsenReader(): Promise<() => History> {
  const { readJepsen } = (await import(join(folder, 'dist/src/features/logs/formats/jepsen/read.js'))) as typeof Jepsen;
  const { createLogSource } = (await import(join(folder, 'dist/src/history/logs/source.js'))) as typeof Source;
  return () => readJepsen(createLogSource(bytes, file), false);
}

process.on('message', ({ checkers }: CheckingRequest) => {
  const requests = checkers.map((name) => ({ name, options: {}, named: true }));
  let history: History;
  const reading = cpuMillisOf(() => {
    history = read();
  });
  const checking = cpuMillisOf(() => {
    const other = runCheckers(history, requests).find(({ verdict }) => verdict !== 'pass');
    if (other !== undefined) throw new Error(`${other.checker} returned ${other.verdict} on a correct history`);
  });
  process.send!({ reading, checking } satisfies CheckingCosts);
});
