import { mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from '../../../support/files/replace-file.js';
import { shortenCause, type UnrepeatedFailure } from '../seeds/confirm-failures.js';

/** Saves a worker's history in a new folder, so that no file of a local run lies beside it. Returns its path. */
export function saveWorkerHistory(out: string, seed: number, history: Uint8Array): string {
  mkdirSync(out, { recursive: true, mode: 0o700 });
  const path = join(mkdtempSync(join(out, `worker-seed-${seed}-`)), 'worker-history.jsonl');
  replaceFile(path, history);
  return path;
}

export const MACHINE_HINT =
  'Compare the interpreter, the installed packages and the environment of that worker with those of this machine.';

const MAX_CAUSE_LENGTH = 1000;

/** Describes a failure that only a worker saw, as a clause on one line. */
export function describeUnrepeatedFailure(worker: string, { seed, cause }: UnrepeatedFailure): string {
  const quoted = shortenCause(cause, MAX_CAUSE_LENGTH);
  return `seed ${seed} failed on worker ${worker}, but not in that way on this machine (${quoted})`;
}

export function describeChangedFile(name: string): string {
  return `${name} has changed on this machine since the job started`;
}
