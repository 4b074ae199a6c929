import { chownSync, realpathSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import type { EmptyEventFile } from '../../../history/member-output.js';
import { MAX_MEMBER_EVENT_LENGTH, MEMBER_EVENT_VARIABLES } from '../adapter/api/members.js';
import { readFileRange } from './member-files.js';

/**
 * The files to which one incarnation of a member appends its events. No file is shared between variables or incarnations,
 * because older Antithesis SDKs truncate theirs, and a crash may leave half a line.
 */
export interface EventFiles {
  environment: Record<string, string>;
  /** Yields the lines that have been completed since the last call. */
  readLines(): Iterable<string>;
}

const CHUNK_BYTES = 2 ** 16;

/** The files' paths begin with `prefix`. */
export function createEventFiles(prefix: string, owner: number | undefined): EventFiles {
  const environment = Object.fromEntries(MEMBER_EVENT_VARIABLES.map((name, i) => [name, `${prefix}.${i}.jsonl`]));
  const readers = Object.values(environment).map((path) => {
    writeFileSync(path, '', { mode: 0o600, flag: 'wx' });
    // Truncating the file then changes its time.
    utimesSync(path, 0, 0);
    if (owner !== undefined) chownSync(path, owner, owner);
    return followLines(path);
  });
  return {
    environment,
    *readLines() {
      for (const read of readers) yield* read();
    },
  };
}

/** An event file that a member has opened. */
export interface OpenedEventFile extends EmptyEventFile {
  /** The template of the member's command. */
  command: string;
  /** The fewest bytes that it was seen to write at once, or Infinity if it never wrote. */
  smallestWrite: number;
}

/** Records how a member uses its event files, over all its incarnations. */
export function createEventFileUse(member: string, command: string) {
  const smallestWrites = new Map<string, number>();
  const note = (variable: string, bytes: number) =>
    void smallestWrites.set(variable, Math.min(smallestWrites.get(variable) ?? Infinity, bytes || Infinity));
  return {
    note,
    /** Notes the real files of one incarnation. Opening one to append leaves no trace, so `openPaths` must have it. */
    inspect({ environment }: EventFiles, openPaths: readonly string[]): void {
      for (const [variable, path] of Object.entries(environment))
        try {
          const { size, mtimeMs } = statSync(path);
          if (mtimeMs > 0 || openPaths.includes(realpathSync(path))) note(variable, size);
        } catch {
          // Reading the file reports that.
        }
    },
    listOpened: (): OpenedEventFile[] =>
      Array.from(smallestWrites, ([variable, smallestWrite]) => ({ member, command, variable, smallestWrite })),
  };
}

/** The usual buffers hold 4 KiB or more, so a write of under half of that was not forced by a full one. */
const MAX_FLUSHED_BYTES = 2048;

/** Returns the empty files whose events may be in a buffer. A program that flushes on another member had nothing to report. */
export function findEmptyEventFiles(files: readonly OpenedEventFile[]): EmptyEventFile[] {
  const flushed = files.filter(({ smallestWrite }) => smallestWrite < MAX_FLUSHED_BYTES);
  return files
    .filter(({ smallestWrite }) => smallestWrite === Infinity)
    .filter(
      ({ command, variable }) => !flushed.some((other) => other.command === command && other.variable === variable),
    )
    .map(({ member, variable }) => ({ member, variable }));
}

/** Events without line breaks must reach the reader too, or a failed assertion would go unnoticed. */
function areWholeObjects(text: string): boolean {
  try {
    return JSON.parse(`[${text.replace(/\}\s*\{/g, '},{')}]`).length > 0;
  } catch {
    return false;
  }
}

/** Returns a function that takes the next bytes of an event file, and returns the lines that they complete. */
export function createEventSplitter(): (chunk: Buffer) => string[] {
  const decoder = new StringDecoder();
  let unfinished = '';
  return (chunk) => {
    const lines = (unfinished + decoder.write(chunk)).split('\n');
    const last = lines.at(-1)!;
    // An endless line is passed on in parts, which the reader rejects.
    unfinished = last.length > MAX_MEMBER_EVENT_LENGTH || areWholeObjects(last) ? '' : lines.pop()!;
    return lines;
  };
}

function followLines(path: string): () => Iterable<string> {
  const split = createEventSplitter();
  let position = 0;
  return function* () {
    for (;;) {
      const chunk = readFileRange(path, position, CHUNK_BYTES);
      position += chunk.length;
      yield* split(chunk);
      if (chunk.length < CHUNK_BYTES) return;
    }
  };
}
