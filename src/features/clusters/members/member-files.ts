import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  mkdirSync,
  openSync,
  readSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { globSync } from 'tinyglobby';
import { MAX_LOG_BYTES } from '../../../hosts/process/bounded-log.js';
import { LOG_WINDOW_BYTES, quoteLogTail } from '../../../hosts/process/log-tail.js';
import { maskIssuedSecrets } from '../../../hosts/process/output-file.js';
import { maskSecretBytes } from '../../../support/secrets/redact-bytes.js';
import type { Member } from '../adapter/api/members.js';

/** The folder within a run's folder that holds a copy of each member's files. */
export const KEPT_MEMBERS_FOLDER = 'members';

/** The members share this limit equally. */
const MAX_KEPT_BYTES = 64 * 2 ** 20;
/** A larger file is not even read. */
const MAX_FILE_BYTES = 256 * 2 ** 20;
/** Even a tiny file takes this much space. */
const BLOCK_BYTES = 4096;
export const MEMBER_LOG_PATH = /(\.(log|err|out)|(^|[/_-])log(file|\.txt)?)(\.\d+)?$|(^|\/)logs?\//i;

interface MemberFile {
  /** Relative to the member's folder. */
  path: string;
  size: number;
  modifiedMs: number;
  isLog: boolean;
}

/** Lists the regular files in a member's folder. It follows no link, because a link may lead to any of the user's files. */
export function listMemberFiles(dir: string): MemberFile[] {
  if (lstatSync(dir, { throwIfNoEntry: false })?.isDirectory() !== true) return [];
  const paths = globSync('**', { cwd: dir, dot: true, followSymbolicLinks: false });
  return paths.sort().flatMap((path) => {
    try {
      const stats = lstatSync(join(dir, path));
      if (!stats.isFile()) return [];
      // Write-ahead logs have the same names, but are usually binary.
      const isLog = MEMBER_LOG_PATH.test(path) && !readFileRange(join(dir, path), 0, BLOCK_BYTES).includes(0);
      return { path, size: stats.size, modifiedMs: stats.mtimeMs, isLog };
    } catch {
      // The file is gone, or may not be read.
      return [];
    }
  });
}

/** Reads up to `length` bytes. Throws if a member has replaced the file by a link or a pipe. */
export function readFileRange(path: string, start: number, length: number): Buffer {
  const file = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    // Event files are polled, and are mostly empty. A large buffer for each poll would keep the garbage collector busy.
    const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(length, fstatSync(file).size - start)));
    return bytes.subarray(0, readSync(file, bytes, 0, bytes.length, start));
  } finally {
    closeSync(file);
  }
}

function readMaskedEnd(dir: string, { path, size }: MemberFile, length: number): Buffer {
  // A secret may begin before the part that is returned.
  const start = Math.max(0, size - length - BLOCK_BYTES);
  return maskSecretBytes(readFileRange(join(dir, path), start, size - start)).subarray(-length);
}

/** Returns the end of the log file that was written last, with its name, or '' if none was written since `sinceMs`. */
export function quoteLatestLogFile(dir: string, sinceMs: number): string {
  const [latest] = listMemberFiles(dir)
    .filter(({ isLog, size, modifiedMs }) => isLog && size > 0 && modifiedMs >= sinceMs)
    .sort((a, b) => b.modifiedMs - a.modifiedMs);
  if (latest === undefined) return '';
  try {
    const end = readFileRange(join(dir, latest.path), Math.max(0, latest.size - LOG_WINDOW_BYTES), LOG_WINDOW_BYTES);
    return `${quoteLogTail(maskIssuedSecrets(end.toString()))} [in ${latest.path}]`;
  } catch {
    // A running member has just rotated its log.
    return '';
  }
}

/**
 * Copies the files of stopped members to the run's folder: first the logs, and then the data from the smallest file up.
 * `omitted.txt` lists what was cut or left out.
 */
export function keepMemberFiles(
  members: readonly Pick<Member, 'name' | 'dir'>[],
  runFolder: string,
  maxBytes = MAX_KEPT_BYTES,
): void {
  const root = join(runFolder, KEPT_MEMBERS_FOLDER);
  const omissions: string[] = [];
  function attempt(path: string, write: (target: string) => void): void {
    try {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      write(join(root, path));
    } catch (error) {
      // A full disk must not cost the run its verdict.
      omissions.push(`${path}: cannot be copied (${(error as NodeJS.ErrnoException).code})`);
    }
  }

  for (const { name, dir } of members) {
    let room = Math.floor(maxBytes / members.length);
    for (const file of listMemberFiles(dir).sort((a, b) => Number(b.isLog) - Number(a.isLog) || a.size - b.size)) {
      const path = join(name, file.path);
      const omit = () => void omissions.push(`${path}: its ${file.size} bytes exceed the limit`);
      attempt(path, (target) => {
        const length = file.isLog ? Math.min(file.size, MAX_LOG_BYTES, room) : file.size;
        if (room < BLOCK_BYTES || length > MAX_FILE_BYTES) return omit();
        const bytes = trimZeroBlocks(readMaskedEnd(dir, file, length));
        if (bytes.length > room) return omit();
        if (length < file.size) omissions.push(`${path}: only the last ${length} of ${file.size} bytes are kept`);
        room -= Math.max(bytes.length, BLOCK_BYTES);
        writeFileSync(target, bytes, { flag: 'wx', mode: 0o600 });
        truncateSync(target, length);
      });
    }
  }
  if (omissions.length > 0)
    attempt('omitted.txt', (target) => writeFileSync(target, `${omissions.join('\n')}\n`, { flag: 'wx' }));
}

/** Servers preallocate their write-ahead logs. In the copy, the unused end is a hole that takes no space. */
function trimZeroBlocks(bytes: Buffer): Buffer {
  const zeros = Buffer.alloc(BLOCK_BYTES);
  let end = bytes.length;
  while (end >= BLOCK_BYTES && zeros.equals(bytes.subarray(end - BLOCK_BYTES, end))) end -= BLOCK_BYTES;
  return bytes.subarray(0, end);
}
