import { minimalHeader } from '../../../src/history/io/hand-written.js';
import type { HistorySink } from '../../../src/history/recorder.js';
import { recordHistoryTo } from '../record-history.js';

/** A worst-case log for the checker, and the levels at which to check it. */
export interface HostileLog {
  description: string;
  levels: readonly string[];
  write(record: RecordEvent): void;
}

/** Records one event. `operations` is the JSON text of the micro-operations, without the enclosing brackets. */
type RecordEvent = (client: number, kind: 'invoke' | 'ok' | 'info', operations: string) => void;

const MILLION = 1_000_000;
const CLIENTS = 10;
/** The number of clients that each have one transaction without a result. */
const INDETERMINATE_CLIENTS = 20_000;

export const HOSTILE_LOGS: Readonly<Record<string, HostileLog>> = {
  'giant-cycle': {
    description: 'a million transactions in one cycle, each reading from the next',
    levels: ['read-committed', 'causal', 'prefix', 'snapshot-isolation', 'serializable', 'strict-serializable'],
    write(record) {
      for (let i = 0; i < MILLION; i++) {
        const next = (i + 1) % MILLION;
        recordTransaction(
          record,
          i % CLIENTS,
          `["append",${i},1],["r",${next},null]`,
          `["append",${i},1],["r",${next},[1]]`,
        );
      }
    },
  },
  'giant-cycle-of-registers': {
    description: 'giant-cycle with registers',
    levels: ['read-committed', 'causal', 'serializable'],
    write(record) {
      for (let i = 0; i < MILLION; i++) {
        const next = (i + 1) % MILLION;
        recordTransaction(record, i % CLIENTS, `["w",${i},1],["r",${next},null]`, `["w",${i},1],["r",${next},1]`);
      }
    },
  },
  'one-list': {
    description: 'a million appends to one key, and one read of the whole list',
    levels: ['read-atomic', 'causal', 'snapshot-isolation', 'strict-serializable'],
    write(record) {
      for (let i = 0; i < MILLION; i++) recordWrites(record, i % CLIENTS, `["append",1,${i}]`);
      recordTransaction(
        record,
        0,
        '["r",1,null]',
        `["r",1,[${Array.from({ length: MILLION }, (_, i) => i).join(',')}]]`,
      );
    },
  },
  'unread-list': {
    description: 'a million appends to one key, of which only the first is read',
    levels: ['snapshot-isolation', 'serializable', 'strict-serializable'],
    write(record) {
      recordWrites(record, 0, '["append",1,-1]');
      recordTransaction(record, 0, '["r",1,null]', '["r",1,[-1]]');
      for (let i = 0; i < MILLION; i++) recordWrites(record, i % CLIENTS, `["append",1,${i}]`);
    },
  },
  'one-register': {
    description: 'a million writes of one register, each read by the next writer',
    levels: ['read-committed', 'causal', 'snapshot-isolation', 'strict-serializable'],
    write(record) {
      for (let i = 0; i < MILLION; i++) {
        recordTransaction(
          record,
          i % CLIENTS,
          `["r",1,null],["w",1,${i + 1}]`,
          `["r",1,${i === 0 ? 'null' : i}],["w",1,${i + 1}]`,
        );
      }
    },
  },
  'one-blind-register': {
    description: 'a million blind writes of one register, with every tenth one read',
    levels: ['read-atomic', 'causal', 'serializable', 'strict-serializable'],
    write(record) {
      for (let i = 1; i <= MILLION; i++) {
        recordWrites(record, i % CLIENTS, `["w",1,${i}]`);
        if (i % 10 !== 0) continue;
        recordTransaction(record, i % CLIENTS, '["r",1,null]', `["r",1,${i}]`);
      }
    },
  },
  'one-account': {
    description: 'a million versions of one key, with every tenth one read',
    levels: ['read-committed', 'causal', 'snapshot-isolation', 'strict-serializable'],
    write(record) {
      for (let i = 1; i <= MILLION; i++) {
        recordTransaction(record, i % CLIENTS, '["w",1]', `["w",1,${i},${i === 1 ? 'null' : i - 1}]`);
        if (i % 10 === 0) recordTransaction(record, CLIENTS + (i % CLIENTS), '["r",1,null]', `["r",1,${i}]`);
      }
    },
  },
  'stale-account': {
    description:
      'a million versions of one key, with repeated reads of the first version alongside fresh reads of another key',
    levels: ['read-committed', 'read-atomic', 'causal', 'snapshot-isolation', 'strict-serializable'],
    write(record) {
      for (let i = 1; i <= MILLION; i++) {
        recordTransaction(record, i % CLIENTS, '["w",1]', `["w",1,${i},${i === 1 ? 'null' : i - 1}]`);
        if (i % 10 !== 0) continue;
        const version = i / 10;
        const before = i === 10 ? 'null' : i / 10 - 1;
        recordTransaction(record, i % CLIENTS, '["r",1,null],["w",2]', `["r",1,${i}],["w",2,${version},${before}]`);
        recordTransaction(record, CLIENTS, '["r",1,null],["r",2,null]', `["r",1,1],["r",2,${version}]`);
      }
    },
  },
  'stale-register': {
    description: 'stale-account with registers',
    levels: ['read-committed', 'read-atomic', 'causal', 'serializable'],
    write(record) {
      for (let i = 1; i <= MILLION; i++) {
        recordWrites(record, i % CLIENTS, `["w",1,${i}]`);
        if (i % 10 !== 0) continue;
        recordTransaction(record, i % CLIENTS, `["r",1,null],["w",2,${i}]`, `["r",1,${i}],["w",2,${i}]`);
        recordTransaction(record, CLIENTS, '["r",1,null],["r",2,null]', `["r",1,1],["r",2,${i}]`);
      }
    },
  },
  'wide-writer': {
    description: 'one transaction writes 100,000 keys, and each is read by a transaction that also makes a stale read',
    levels: ['read-committed', 'read-atomic', 'causal', 'snapshot-isolation'],
    write(record) {
      const width = MILLION / 10;
      recordWrites(record, 0, '["w",-1,1]');
      recordWrites(record, 1, '["w",-1,2]');
      recordWrites(record, 2, Array.from({ length: width }, (_, key) => `["w",${key},1]`).join(','));
      for (let key = 0; key < width; key++)
        recordTransaction(record, key % CLIENTS, `["r",${key},null],["r",-1,null]`, `["r",${key},1],["r",-1,1]`);
    },
  },
  'open-appends': {
    description: '10,000 indeterminate appends to ten keys, half of which are read in shuffled order',
    levels: ['read-committed', 'snapshot-isolation', 'strict-serializable'],
    write(record) {
      for (let i = 0; i < 10_000; i++)
        record(CLIENTS + i, 'invoke', `["append",${i % 10},${i}],["r",${(i * 7) % 10},null]`);
      for (let i = 0; i < 1000; i++) {
        const found = Array.from({ length: Math.floor(i / 2) }, (_, n) => ((n * 337) % 1000) * 10 + (i % 10));
        recordTransaction(record, i % CLIENTS, `["r",${i % 10},null]`, `["r",${i % 10},[${found.join(',')}]]`);
      }
    },
  },
  'open-lives': {
    description:
      '20,000 indeterminate transactions that append to a shared key and to a key of their own, half of which are read',
    levels: ['causal', 'snapshot-isolation', 'strict-serializable'],
    write(record) {
      for (let i = 1; i <= INDETERMINATE_CLIENTS; i++) {
        record(i, 'invoke', `["append",0,${i}],["append",${i},1]`);
        record(i, 'info', '');
      }
      for (let i = 1; i <= INDETERMINATE_CLIENTS; i += 2)
        recordTransaction(record, 0, `["r",${i},null]`, `["r",${i},[1]]`);
    },
  },
  'open-registers': {
    description: '10,000 indeterminate writes of ten registers, some of which are read',
    levels: ['read-committed', 'causal', 'snapshot-isolation', 'serializable', 'strict-serializable'],
    write(record) {
      for (let i = 0; i < 10_000; i++) record(CLIENTS + i, 'invoke', `["w",${i % 10},${i}],["r",${(i * 7) % 10},null]`);
      for (let i = 0; i < 2000; i++) {
        const a = (i * 337) % 10_000;
        const b = (i * 7919) % 10_000;
        recordTransaction(
          record,
          i % CLIENTS,
          `["r",${a % 10},null],["r",${b % 10},null]`,
          `["r",${a % 10},${a}],["r",${b % 10},${a % 10 === b % 10 ? a : b}]`,
        );
      }
    },
  },
  'open-versions': {
    description: '10,000 indeterminate versioned writes, some of whose versions are replaced',
    levels: ['read-committed', 'snapshot-isolation', 'strict-serializable'],
    write(record) {
      for (let i = 0; i < 10_000; i++) record(CLIENTS + i, 'invoke', `["w",${i % 10}]`);
      for (let i = 0; i < 5000; i++) {
        const version = 2 * Math.floor(i / 10) + 2;
        recordTransaction(record, i % CLIENTS, `["w",${i % 10}]`, `["w",${i % 10},${version},${version - 1}]`);
      }
    },
  },
};

export function writeHostileLog({ write }: HostileLog, sink: HistorySink): number {
  const names = Array.from({ length: INDETERMINATE_CLIENTS + CLIENTS }, (_, at) => `c${at + 1}`);
  const counts = new Int32Array(names.length);
  return recordHistoryTo(sink, { ...minimalHeader(), clients: names }, (recorder) =>
    write((client, kind, operations) => {
      const op = kind === 'invoke' ? ++counts[client]! : counts[client]!;
      const json = `{${kind === 'invoke' ? '"do":"txn",' : ''}"ops":[${operations}]}`;
      const body = kind === 'info' ? undefined : json;
      recorder.record({ v: 'client', k: kind, node: names[client]!, life: 1, op, body });
    }),
  );
}

function recordWrites(record: RecordEvent, client: number, operations: string): void {
  recordTransaction(record, client, operations, operations);
}

function recordTransaction(record: RecordEvent, client: number, request: string, result: string): void {
  record(client, 'invoke', request);
  record(client, 'ok', result);
}
