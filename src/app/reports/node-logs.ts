import { lstatSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { KEPT_MEMBERS_FOLDER, listMemberFiles } from '../../features/clusters/members/member-files.js';
import { ID_PATTERN } from '../../history/event.js';
import type { History } from '../../history/history.js';
import { listAllMembers } from '../../history/member-lists.js';
import { MAX_LOG_BYTES } from '../../hosts/process/bounded-log.js';
import { lineTimesPath, parseLineTimes } from '../../hosts/process/line-times.js';
import { splitStamp } from '../../hosts/sim/stamped-log.js';
import type { NodeLog } from '../../report/node-log.js';
import type { RunResult } from '../../run/result.js';

const MAX_FILES_PER_MEMBER = 10;

/** Finds the logs that a run left beside its history. A history that was imported, renamed or never saved has none. */
export function readNodeLogs(path: string | undefined, { header, processes }: History): NodeLog[] {
  if (path === undefined || header.host === 'import' || basename(path) !== 'history.jsonl') return [];
  const [endings, read] =
    header.host === 'sim' ? [['log'], readSimulatedLog] : [['err.log', 'out.log'], readProcessLog];
  const folder = dirname(path);
  const ofProcesses = processes.flatMap(({ participant, life: incarnation }, process) =>
    participant === basename(participant)
      ? endings.map((ending) => ({ file: `${participant}.${incarnation}.${ending}`, process }))
      : [],
  );
  const ofMembers = listAllMembers(header)
    .filter((member) => ID_PATTERN.test(member))
    .flatMap((member) => {
      // A member's adapter has one life, however often the server restarts.
      const process = processes.findIndex(({ participant }) => participant === member);
      return listMemberLogs(folder, member).map((file) => ({ file, process, member }));
    });
  return [...ofMembers, ...ofProcesses]
    .filter(({ file }) => isLogFile(join(folder, file)))
    .map((log) => ({ ...log, read: () => read(join(folder, log.file)) }));
}

/** Returns the paths of a member's output and of the log files that were kept, relative to the run's folder. */
function listMemberLogs(folder: string, member: string): string[] {
  const kept = join(KEPT_MEMBERS_FOLDER, member);
  const isFolder = lstatSync(join(folder, KEPT_MEMBERS_FOLDER), { throwIfNoEntry: false })?.isDirectory();
  const logs = isFolder ? listMemberFiles(join(folder, kept)).filter(({ isLog }) => isLog) : [];
  return [`${member}.member.log`, ...logs.slice(0, MAX_FILES_PER_MEMBER).map(({ path }) => join(kept, path))];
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
