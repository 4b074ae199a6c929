import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as Judge from '../../checkers/judge-all.js';
import type * as Read from '../../src/history/files/read.js';
import type { History } from '../../src/history/history.js';
import { costOf } from '../in-turns.js';

export interface Asked {
  checkers: string[];
}

/** Milliseconds of the processor. */
export interface Costs {
  reading: number;
  judging: number;
}

/** A child process: `once.js FOLDER FILE` reads and judges a history with the code of a checkout, built, of any commit. */
const [folder, file] = process.argv.slice(2) as [string, string];
const { judgeAll } = (await import(join(folder, 'dist/checkers/judge-all.js'))) as typeof Judge;
const { readHistory } = (await import(join(folder, 'dist/src/history/files/read.js'))) as typeof Read;
const bytes = readFileSync(file);

process.on('message', ({ checkers }: Asked) => {
  const requests = checkers.map((name) => ({ name, options: {}, named: true }));
  let history: History;
  const reading = costOf(() => {
    history = readHistory(bytes, file);
  });
  const judging = costOf(() => {
    const other = judgeAll(history, requests).find(({ verdict }) => verdict !== 'pass');
    if (other !== undefined) throw new Error(`${other.checker}: ${other.verdict} on a run without a mistake`);
  });
  process.send!({ reading, judging } satisfies Costs);
});
