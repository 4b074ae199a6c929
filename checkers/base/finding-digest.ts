import { createHash } from 'node:crypto';

/** An ID may quote a secret, so baselines, workers and the files of shards get only this digest of it. */
export function digestFinding(id: string): string {
  return createHash('sha256').update(id).digest('hex').slice(0, 8);
}
