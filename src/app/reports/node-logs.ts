import { lstatSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { CapturedTraffic } from '../../history/exchange.js';
import type { History } from '../../history/history.js';
import { MAX_LOG_BYTES } from '../../hosts/process/bounded-log.js';
import { lineTimesPath, parseLineTimes } from '../../hosts/process/line-times.js';
import { splitStamp } from '../../hosts/sim/stamped-log.js';
import { findExplainerJob } from '../../report/explainer.js';
import type { NodeLog } from '../../report/node-log.js';
import type { RunResult } from '../../run/result.js';

/** Finds the logs that a run left beside its history. A history that was imported, renamed or never saved has none. */
export function readNodeLogs(path: string | undefined, history: History): NodeLog[] {
  const { header, processes } = history;
  if (path === undefined || header.host === 'import' || basename(path) !== 'history.jsonl') return [];
  const [endings, read] =
    header.host === 'sim' ? [['log'], readSimulatedLog] : [['err.log', 'out.log'], readProcessLog];
  const folder = dirname(path);
  const ofProcesses = processes.flatMap(({ participant, life: incarnation }, process) =>
    participant === basename(participant)
      ? endings.map((ending) => ({ file: `${participant}.${incarnation}.${ending}`, process }))
      : [],
  );
  const others = findExplainerJob(history, 'listLogs')?.(folder, history) ?? [];
  return [...others, ...ofProcesses]
    .filter(({ file }) => isLogFile(join(folder, file)))
    .map((log) => ({ ...log, read: () => read(join(folder, log.file)) }));
}

/** Returns the logs of a run. A simulation has them in memory, whether or not it was saved. */
export function nodeLogsOfRun(
  { output, history: path }: Pick<RunResult, 'output' | 'history'>,
  history: History,
): NodeLog[] {
  if (output === undefined) return readNodeLogs(path, history);
  return output.flatMap(({ node, incarnation, text, file }): NodeLog[] => {
    const process = history.processes.findIndex(
      ({ participant, life }) => participant === node && life === incarnation,
    );
    const read = () => parseSimulatedLog(Buffer.from(text));
    if (file !== undefined) return [{ file, process, member: node, read }];
    return process < 0 ? [] : [{ file: `${node}.${incarnation}.log`, process, read }];
  });
}

/** Finds the traffic that a run left beside its history. Returns undefined if there is none that can be read. */
export function readTraffic(path: string | undefined, history: History): CapturedTraffic | undefined {
  if (path === undefined || basename(path) !== 'history.jsonl') return undefined;
  return findExplainerJob(history, 'traffic')?.read(dirname(path));
}

/** Returns the traffic of a run, whether or not it was saved. */
export function trafficOfRun(
  { traffic, history: path }: Pick<RunResult, 'traffic' | 'history'>,
  history: History,
): CapturedTraffic | undefined {
  return traffic ?? readTraffic(path, history);
}

function readSimulatedLog(path: string): ReturnType<NodeLog['read']> {
  return parseSimulatedLog(readOrExplain(path));
}

function parseSimulatedLog(bytes: Buffer): ReturnType<NodeLog['read']> {
  const stamped = splitLines(bytes).map(splitStamp);
  return { lines: stamped.map(({ text }) => text), times: stamped.map(({ time }) => time) };
}

function readProcessLog(path: string): ReturnType<NodeLog['read']> {
  const lines = splitLines(readOrExplain(path));
  const timesPath = lineTimesPath(path);
  return {
    lines,
    times: isLogFile(timesPath) ? parseLineTimes(readOrExplain(timesPath).toString(), lines.length) : [],
  };
}

/** A node can write to the run's directory, so a link, a pipe or a file too large to be a saved log is ignored. */
function isLogFile(path: string): boolean {
  try {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    return stats?.isFile() === true && stats.size > 0 && stats.size <= 2 * MAX_LOG_BYTES;
  } catch {
    return false;
  }
}

function splitLines(bytes: Buffer): string[] {
  return bytes
    .toString()
    .replace(/\r?\n$/, '')
    .split(/\r?\n/);
}

function readOrExplain(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    return Buffer.from(`[touchstone cannot read this log: ${(error as NodeJS.ErrnoException).code}]`);
  }
}
