import { chownSync, realpathSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import type { EmptyEventFile } from '../../history/member-output.js';
import { redactSecrets } from '../../support/redact.js';
import { MAX_MEMBER_EVENT_LENGTH, MEMBER_EVENT_VARIABLES } from './api/members.js';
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
export function createEventFiles(prefix: string, owner: number | undefined, secrets: readonly string[]): EventFiles {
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
      for (const read of readers) for (const line of read()) yield redactSecrets(line, secrets);
    },
  };
}

/** Finds the event files that a member has opened, but never written. Its events may be in a buffer. */
export function createEventFileUse(member: string) {
  /** Has the files that were opened. */
  const isWritten = new Map<string, boolean>();
  const note = (variable: string, hasBytes: boolean) =>
    void isWritten.set(variable, isWritten.get(variable) || hasBytes);
  return {
    note,
    /** Notes the real files of one incarnation. Opening one to append leaves no trace, so `openPaths` must have it. */
    inspect({ environment }: EventFiles, openPaths: readonly string[]): void {
      for (const [variable, path] of Object.entries(environment))
        try {
          const { size, mtimeMs } = statSync(path);
          if (mtimeMs > 0 || openPaths.includes(realpathSync(path))) note(variable, size > 0);
        } catch {
          // Reading the file reports that.
        }
    },
    listEmpty: (): EmptyEventFile[] =>
      [...isWritten].flatMap(([variable, hasBytes]) => (hasBytes ? [] : { member, variable })),
  };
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
