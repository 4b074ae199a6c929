/** The growable columns of a history that is being read. See `History` for the meaning of each column. */
export interface EventColumns {
  capacity: number;
  time: Float64Array;
  kind: Uint16Array;
  process: Int32Array;
  position: Int32Array;
  seq: Int32Array;
  seen: Int32Array;
  handling: Int32Array;
  claimedSeq: Int32Array;
  ref: Int32Array;
  type: Int32Array;
  to: Int32Array;
  msgId: Float64Array;
  inReplyTo: Float64Array;
  clock: Float64Array;
  tx: Float64Array;
  /** The body's offset in its TextStore chunk, and its length. The length is 0 if the event has no body. */
  bodyStart: Uint32Array;
  bodyLength: Uint32Array;
}

type ColumnName = Exclude<keyof EventColumns, 'capacity'>;

export function createEventColumns(capacity: number): EventColumns {
  return {
    capacity,
    time: new Float64Array(capacity),
    kind: new Uint16Array(capacity),
    process: new Int32Array(capacity),
    position: new Int32Array(capacity),
    seq: new Int32Array(capacity),
    seen: new Int32Array(capacity),
    handling: new Int32Array(capacity),
    claimedSeq: new Int32Array(capacity),
    ref: new Int32Array(capacity),
    type: new Int32Array(capacity),
    to: new Int32Array(capacity),
    msgId: new Float64Array(capacity),
    inReplyTo: new Float64Array(capacity),
    clock: new Float64Array(capacity),
    tx: new Float64Array(capacity),
    bodyStart: new Uint32Array(capacity),
    bodyLength: new Uint32Array(capacity),
  };
}

/**
 * Grows the columns to `capacity` rows. Unused capacity costs no memory, because the OS allocates pages on first use.
 */
export function growColumns(columns: EventColumns, capacity: number): void {
  for (const name of columnNames(columns)) {
    const old = columns[name];
    const larger = new (old.constructor as new (length: number) => typeof old)(capacity);
    larger.set(old);
    (columns as unknown as Record<string, unknown>)[name] = larger;
  }
  columns.capacity = capacity;
}

/** The number of rows that `clearRows` initializes at once. */
export const ROWS_PER_CLEAR = 2048;

/** Fills ROWS_PER_CLEAR rows with the "missing" value, in every column except `time`, `kind` and the body's. */
export function clearRows(columns: EventColumns, from: number): void {
  const to = Math.min(from + ROWS_PER_CLEAR, columns.capacity);
  for (const column of [columns.process, columns.position, columns.seq, columns.seen, columns.claimedSeq]) {
    column.fill(-1, from, to);
  }
  for (const column of [columns.ref, columns.type, columns.to, columns.tx, columns.handling]) column.fill(-1, from, to);
  for (const column of [columns.msgId, columns.inReplyTo, columns.clock]) column.fill(Number.NaN, from, to);
}

/** Shortens the columns to `length` rows, without copying. */
export function trimColumns(columns: EventColumns, length: number): void {
  for (const name of columnNames(columns)) {
    (columns as unknown as Record<string, unknown>)[name] = columns[name].subarray(0, length);
  }
}

/** Returns the memory that the columns use per event. */
export function bytesPerEvent(): number {
  const columns = createEventColumns(0);
  return columnNames(columns).reduce((sum, name) => sum + columns[name].BYTES_PER_ELEMENT, 0);
}

function columnNames(columns: EventColumns): ColumnName[] {
  return Object.keys(columns).filter((name) => name !== 'capacity') as ColumnName[];
}
