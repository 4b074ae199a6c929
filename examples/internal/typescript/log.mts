// A write-ahead log with one record on each line. A node's output must wait until the state behind it is durable.
import { crc32 } from 'node:zlib';
import type { Disk } from 'touchstone/node';

/** Eight hex digits and a space. */
const CHECKSUM_LENGTH = 9;

const formatLine = (text: string) => `${crc32(text).toString(16).padStart(8, '0')} ${text}\n`;

export type Log<Entry> = ReturnType<typeof openLog<Entry>>;

/** Recovery discards the first damaged record, and all that follow it. A failed sync ends the node. */
export function openLog<Entry>(disk: Disk) {
  const recovered: Entry[] = [];
  const saved = Buffer.from(disk.contents()).toString();
  let intactBytes = 0;
  for (const line of saved.split(/(?<=\n)/)) {
    const text = line.slice(CHECKSUM_LENGTH, -1);
    if (line !== formatLine(text)) break;
    recovered.push(JSON.parse(text));
    intactBytes += Buffer.byteLength(line);
  }
  disk.truncate(intactBytes);

  const waiting: (() => void)[] = [];
  let hasUnsyncedWrites = false;
  let isSyncing = false;
  let isReplaying = false;

  /** Passes on the recovered records. Meanwhile nothing is written and nothing waits, so events precede `init_ok`. */
  function replay(restore: (record: Entry) => void): void {
    isReplaying = true;
    for (const record of recovered.splice(0)) restore(record);
    isReplaying = false;
    // The previous incarnation may not have synced them.
    hasUnsyncedWrites = true;
  }

  function write(record: Entry): void {
    if (isReplaying) return;
    disk.append(Buffer.from(formatLine(JSON.stringify(record))));
    hasUnsyncedWrites = true;
  }

  /** Runs `action` once all earlier writes are durable. Actions keep their order. */
  function whenDurable(action: () => void): void {
    waiting.push(action);
    if (!isSyncing) flush();
  }

  function flush(): void {
    const actions = waiting.splice(0);
    if (!hasUnsyncedWrites) {
      for (const action of actions) action();
      return;
    }
    hasUnsyncedWrites = false;
    isSyncing = true;
    disk.sync((error) => {
      if (error !== undefined) throw new Error(`cannot sync the log: ${error}`);
      for (const action of actions) action();
      isSyncing = false;
      if (waiting.length > 0) flush();
    });
  }

  return { replay, write, whenDurable };
}
