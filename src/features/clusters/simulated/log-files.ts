import { MAX_LOG_BYTES } from '../../../hosts/process/bounded-log.js';
import { quoteLogTail } from '../../../hosts/process/log-tail.js';
import type { SimulatedDisk } from '../../../hosts/sim/disk.js';
import { MEMBER_LOG_PATH } from '../members/member-files.js';

const MAX_FILES = 10;

/** Returns the ends of the text files on a member's disk that are named like logs. */
export function readSimulatedLogFiles(disk: SimulatedDisk): { path: string; text: string }[] {
  const logs = disk.listing().flatMap(({ path, inode }) => {
    const pages = (MEMBER_LOG_PATH.test(path) && inode.contents?.extents()) || [];
    // Write-ahead logs have the same names, but are usually binary.
    return pages.length === 0 || pages[0]!.bytes.includes(0) ? [] : { path, pages };
  });
  return logs.slice(0, MAX_FILES).map(({ path, pages }) => ({
    path,
    text: Buffer.concat(pages.map(({ bytes }) => bytes))
      .subarray(-MAX_LOG_BYTES)
      .toString(),
  }));
}

/** Returns the last lines of the first log file, with its name, or ''. */
export function quoteSimulatedLogFile(disk: SimulatedDisk): string {
  const [log] = readSimulatedLogFiles(disk);
  return log ? `${quoteLogTail(log.text)} [in ${log.path}]` : '';
}
