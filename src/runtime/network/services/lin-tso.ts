import type { MaelstromService } from './service.js';

/** A linearizable timestamp oracle. */
export function createLinTsoService(): MaelstromService {
  let next = 0;
  return ({ type }) => (type === 'ts' ? { type: 'ts_ok', ts: next++ } : undefined);
}
