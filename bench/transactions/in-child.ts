import { spawnSync } from 'node:child_process';
import { compiledEntry } from '../../src/support/package-root.js';
import type { CheckMeasurement, VerifyMeasurement } from './measure.js';

/** The limit for one child process, including reading, checking, the JSON.parse baseline and verification. */
export const TIMEOUT_SECONDS = 240;

/**
 * The measurements of one row. If the process timed out or ran out of memory, some are missing and `problem` says why.
 */
export type ChildMeasurement = Partial<CheckMeasurement & VerifyMeasurement> & { problem?: string };

/** Measures one file at one level in a child process. */
export function measureInChild(file: string, level: string): ChildMeasurement {
  const entry = compiledEntry('bench/transactions/measure.ts');
  const options = { encoding: 'utf8', timeout: TIMEOUT_SECONDS * 1000, killSignal: 'SIGKILL' } as const;
  const { stdout, stderr, signal, status } = spawnSync(process.execPath, [entry, file, level], options);
  const lines: ChildMeasurement[] = stdout
    .split('\n')
    .flatMap((line) => (line.endsWith('}') ? [JSON.parse(line)] : []));
  const measurement: ChildMeasurement = Object.assign({}, ...lines);
  if (status === 0) return measurement;
  const missing = lines.length === 0 ? 'no verdict' : 'not verified';
  const why = signal === null ? `exit code ${status}: ${stderr.slice(0, 300)}` : `within ${TIMEOUT_SECONDS} s`;
  return { ...measurement, problem: `${missing} (${why})` };
}
