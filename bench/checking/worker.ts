import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as Judge from '../../checkers/core/run-checkers.js';
import type { History } from '../../src/history/history.js';
import type * as Read from '../../src/history/io/read.js';
import { cpuMillisOf } from '../compare-checkouts.js';

export interface CheckingRequest {
  checkers: string[];
}

/** Milliseconds of the processor. */
export interface CheckingCosts {
  reading: number;
  checking: number;
}

/** A child process: `once.js FOLDER FILE` reads and judges a history with the code of a checkout, built, of any commit. */
const [folder, file] = process.argv.slice(2) as [string, string];
const { runCheckers: judgeAll } = (await import(join(folder, 'dist/checkers/core/run-checkers.js'))) as typeof Judge;
const { parseHistory: readHistory } = (await import(join(folder, 'dist/src/history/io/read.js'))) as typeof Read;
const bytes = readFileSync(file);

process.on('message', ({ checkers }: CheckingRequest) => {
  const requests = checkers.map((name) => ({ name, options: {}, named: true }));
  let history: History;
  const reading = cpuMillisOf(() => {
    history = readHistory(bytes, file);
  });
  const checking = cpuMillisOf(() => {
    const other = judgeAll(history, requests).find(({ verdict }) => verdict !== 'pass');
    if (other !== undefined) throw new Error(`${other.checker}: ${other.verdict} on a run without a mistake`);
  });
  process.send!({ reading, checking } satisfies CheckingCosts);
});
