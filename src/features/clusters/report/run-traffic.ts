import { lstatSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { CapturedTraffic } from '../../../history/exchange.js';
import type { History } from '../../../history/history.js';
import { traitsOf } from '../../../history/traits.js';
import type { RunResult } from '../../../run/result.js';
import { CAPTURE_LIMITS } from '../capture/traffic-capture.js';
import { parseTraffic, TRAFFIC_FILE } from '../traffic/traffic-file.js';

/** Finds the traffic that a run left beside its history. Returns undefined if there is none that can be read. */
export function readTraffic(path: string | undefined, { header }: History): CapturedTraffic | undefined {
  const mayHaveTraffic = header.host === 'sim' || traitsOf(header.spec).repliesOnConnections;
  if (path === undefined || !mayHaveTraffic || basename(path) !== 'history.jsonl') return undefined;
  const file = join(dirname(path), TRAFFIC_FILE);
  let text: string;
  try {
    // The folder may come from anyone, so a link, a pipe or a file too large to be ours is ignored.
    const stats = lstatSync(file);
    if (!stats.isFile() || stats.size > 2 * CAPTURE_LIMITS.jsonBytes) return undefined;
    text = readFileSync(file, 'utf8');
  } catch {
    return undefined;
  }
  return parseTraffic(text);
}

/** Returns the traffic of a run, whether or not it was saved. */
export function trafficOfRun(
  { traffic, history: path }: Pick<RunResult, 'traffic' | 'history'>,
  history: History,
): CapturedTraffic | undefined {
  return traffic ?? readTraffic(path, history);
}
