import { join } from 'node:path';
import { importNatively } from '../../../../support/import-file.js';
import { PACKAGE_ROOT } from '../../../../support/package-root.js';
import type { InputWords, LinkHost } from './link-api.js';

/**
 * Hosting runs Node.js programs in the simulator's own process, with the same link and the same results as in theirs. It is
 * only a shortcut. A program can hang or crash that process, so its parent must be ready to replace it and to repeat the work
 * without hosting, which also produces the proper diagnosis.
 */

/** The work must be repeated without hosting, in a new process. */
export class HostingError extends Error {
  override name = 'HostingError';
}

/** A sync's outcome differs from the prediction. The run must start again, with the correction. */
export class MispredictionError extends Error {
  override name = 'MispredictionError';
}

/** The `synced` frame that ends a sync, and its virtual time. */
export interface SyncEnd {
  words: InputWords;
  time: number;
}

export interface HostedRun {
  host: LinkHost;
  /** The true ends of mispredicted syncs, by node, incarnation and ID. */
  corrections: Map<string, SyncEnd>;
}

/** Each misprediction restarts the run. After this many, it runs in processes instead. */
const MAX_ATTEMPTS = 5;
/** Node.js never frees some `vm` modules. */
const MAX_RESIDENT_BYTES = 768 * 2 ** 20;

let host: LinkHost | undefined;
let isEnabled = false;
let current: HostedRun | undefined;

/** Calls `work`, during which `withHostedNodes` takes effect. This process must have been started with NODE_LINK_FLAGS. */
export async function enableHosting<Result>(work: () => Result): Promise<Result> {
  if (host === undefined) {
    process.env.TZ = 'UTC';
    const link = await importNatively(join(PACKAGE_ROOT, 'dist', 'links', 'node', 'host.mjs'));
    host = link.installHost();
  }
  // The link drains the microtask queue, which is impossible from within a microtask.
  return new Promise((resolve, reject) =>
    setImmediate(() => {
      isEnabled = true;
      try {
        resolve(work());
      } catch (error) {
        reject(error);
      } finally {
        isEnabled = false;
      }
    }),
  );
}

/** Calls `simulate`, possibly several times, with its Node.js programs hosted if that is enabled. Throws HostingError. */
export function withHostedNodes<Result>(simulate: () => Result): Result {
  if (!isEnabled) return simulate();
  if (process.memoryUsage.rss() > MAX_RESIDENT_BYTES) throw new HostingError('the process has grown too large');
  const run: HostedRun = { host: host!, corrections: new Map() };
  while (run.corrections.size < MAX_ATTEMPTS) {
    current = run;
    try {
      const result = simulate();
      const changed = run.host.findChange();
      if (changed !== undefined) throw new HostingError(`a program has changed the shared property ${changed}`);
      return result;
    } catch (error) {
      if (!(error instanceof MispredictionError)) throw error;
    } finally {
      current = undefined;
    }
  }
  return simulate();
}

export function isHostingEnabled(): boolean {
  return isEnabled;
}

export function currentHostedRun(): HostedRun | undefined {
  return current;
}
