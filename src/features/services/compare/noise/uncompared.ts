import type { CompareSettings } from '../../../../history/trial-events.js';
import type { QueueUse } from '../queues/queue-data.js';
import { pathOfCell } from '../state/rows.js';
import type { RunIndex } from '../state/run-index.js';
import { type Bookkeeping, RUNS_TO_CONTEST } from './bookkeeping.js';
import type { ComparedRows } from './compared-rows.js';
import { TIME_MASK } from './hide-words.js';
import { ID_MASK } from './variation.js';

/** A table or column whose values are not compared, and why, as in `{path: 'bookings.id', reason: 'id'}`. A dry run prints these. */
export interface UncomparedPath {
  /** Such as `bookings.id`. With the reason `ignored`, it is the entry of `compare.ignore`. */
  path: string;
  reason: UncomparedReason;
  /** With the reason `read`, the reads that change it. */
  operations?: string[];
  /** With the reason `queue`, the library that stores it. */
  library?: string | undefined;
}

/** If several reasons apply to one path, the first counts. */
export const UNCOMPARED_REASONS = [
  /** Both a timer and an update change it. */
  'contested',
  /** `compare.ignore` names it. */
  'ignored',
  /** A known job queue stores it for itself. */
  'queue',
  /** It records the client's address and the time. */
  'visit',
  /** It changes without any request. */
  'idle',
  /** A read changes it, and no update changes it in another way. */
  'read',
  /** It grows with the network's delay. */
  'duration',
  /** It gets one of a few values at random. */
  'choice',
  /** Each new row gets the next number. */
  'counter',
  // The others differ between equal runs: as calls to a stub or replies, as IDs, as times, or as anything else.
  'erratic',
  'id',
  'time',
  'generated',
] as const;

export type UncomparedReason = (typeof UNCOMPARED_REASONS)[number];

/** Lists what the serial runs have shown to be noise, and what the user ignores. Each path has one entry. */
export function listUncomparedPaths(
  index: RunIndex,
  bookkeeping: Bookkeeping,
  compared: ComparedRows,
  { ignore = [] }: CompareSettings,
  queues: readonly QueueUse[],
): UncomparedPath[] {
  const maskedCells = index.all
    .flatMap(compared.rowsOf)
    .flatMap((row) => row.cells.map((cell) => ({ path: pathOfCell(row, cell), value: cell.value })))
    .map(({ path, value }) => ({ path, text: String(compared.mask(path, value)) }));
  const listMaskedAs = (label: string) =>
    compared.varying.filter((path) => maskedCells.some((cell) => cell.path === path && cell.text.includes(label)));
  const { choices, numbered, counters } = index.noise;
  // These lists overlap, and the order of the reasons decides. So `generated` gets only the masked columns that no other reason has.
  const pathsByReason: Record<UncomparedReason, readonly string[]> = {
    contested: bookkeeping.listContested(RUNS_TO_CONTEST),
    ignored: ignore,
    queue: queues.flatMap(({ paths }) => paths),
    visit: bookkeeping.visits,
    idle: [...bookkeeping.paths].filter((path) => bookkeeping.listReads(path).length === 0),
    read: [...bookkeeping.paths],
    duration: compared.durations,
    choice: choices.map(({ path }) => path),
    counter: [...numbered, ...counters.map(({ name, column }) => `${name}.${column}`)],
    erratic: compared.erratic,
    id: listMaskedAs(ID_MASK),
    time: listMaskedAs(TIME_MASK),
    generated: compared.varying,
  };
  return [...new Set(Object.values(pathsByReason).flat())].map((path) => {
    const reason = UNCOMPARED_REASONS.find((one) => pathsByReason[one].includes(path))!;
    if (reason === 'queue') return { path, reason, library: queues.find(({ paths }) => paths.includes(path))!.library };
    return { path, reason, ...(reason === 'read' && { operations: bookkeeping.listReads(path) }) };
  });
}
