import { lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ID_PATTERN } from '../../../history/event.js';
import type { CapturedTraffic } from '../../../history/exchange.js';
import type { History } from '../../../history/history.js';
import { listAllMembers } from '../../../history/member-lists.js';
import type { NodeLog } from '../../../report/node-log.js';
import { CAPTURE_LIMITS } from '../capture/traffic-capture.js';
import { KEPT_MEMBERS_FOLDER, listMemberFiles } from '../members/member-files.js';
import { parseTraffic, TRAFFIC_FILE } from '../traffic/traffic-file.js';

export function readSavedTraffic(folder: string): CapturedTraffic | undefined {
  const file = join(folder, TRAFFIC_FILE);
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

export function listMemberLogs(folder: string, { header, processes }: History): Omit<NodeLog, 'read'>[] {
  return listAllMembers(header)
    .filter((member) => ID_PATTERN.test(member))
    .flatMap((member) => {
      // A member's adapter has one life, however often the server restarts.
      const process = processes.findIndex(({ participant }) => participant === member);
      return listLogFiles(folder, member).map((file) => ({ file, process, member }));
    });
}

const MAX_FILES_PER_MEMBER = 10;

/** Returns the paths of a member's output and of the log files that were kept, relative to the run's folder. */
function listLogFiles(folder: string, member: string): string[] {
  const kept = join(KEPT_MEMBERS_FOLDER, member);
  const isFolder = lstatSync(join(folder, KEPT_MEMBERS_FOLDER), { throwIfNoEntry: false })?.isDirectory();
  const logs = isFolder ? listMemberFiles(join(folder, kept)).filter(({ isLog }) => isLog) : [];
  return [`${member}.member.log`, ...logs.slice(0, MAX_FILES_PER_MEMBER).map(({ path }) => join(kept, path))];
}
