import { createTransactionsBuilder } from '../../../src/history/transactions/builder.js';
import { type Transactions, TX_OUTCOME } from '../../../src/history/transactions/model.js';

type LogOptions = Partial<Pick<Transactions, 'hasRealTime' | 'enforcesSessionOrder'>>;

/**
 * Parses a list-append log with one transaction per line, in order of completion. In `0: a x 1; r x 2,1; r y -`,
 * session 0 appends 1 to x, reads x as [2, 1] and reads y as an empty list. `1 info: ...` and `1 fail: ...` set the
 * outcome. `2 4..7: ...` runs from event 4 to event 7. Transactions without such a range are all concurrent.
 */
export function parseListLog(lines: readonly string[], options: LogOptions = {}): Transactions {
  const builder = createTransactionsBuilder('append', { hasRealTime: true, enforcesSessionOrder: false, ...options });
  for (const { session, outcome, rows, operations } of parseLines(lines)) {
    builder.begin(session, outcome, ...rows);
    for (const [kind, key, value] of operations) {
      if (kind === 'a') builder.write(key, Number(value));
      else if (outcome !== TX_OUTCOME.ok) builder.read(key, undefined);
      else builder.readList(key, parseElements(value));
    }
    builder.end();
  }
  return builder.done();
}

/**
 * Parses the same syntax as a `versioned` log. Each append replaces its predecessor in the longest list read of the
 * key. Appends that were never read follow, in the order of their lines.
 */
export function parseListLogAsVersions(lines: readonly string[], options: LogOptions = {}): Transactions {
  const builder = createTransactionsBuilder('versioned', {
    hasRealTime: true,
    enforcesSessionOrder: false,
    ...options,
  });
  const all = parseLines(lines);
  const orders = new Map<string, number[]>();
  for (const [kind, key, value] of all.flatMap(({ operations }) => operations)) {
    if (kind === 'r' && parseElements(value).length > (orders.get(key)?.length ?? -1))
      orders.set(key, parseElements(value));
  }
  for (const [kind, key, value] of all.flatMap(({ operations }) => operations)) {
    const order = orders.get(key) ?? [];
    orders.set(key, order);
    if (kind === 'a' && !order.includes(Number(value))) order.push(Number(value));
  }
  for (const { session, outcome, rows, operations } of all) {
    builder.begin(session, outcome, ...rows);
    for (const [kind, key, value] of operations) {
      const order = orders.get(key)!;
      if (kind === 'a') builder.write(key, Number(value), order[order.indexOf(Number(value)) - 1] ?? null);
      else builder.read(key, outcome === TX_OUTCOME.ok ? (parseElements(value).at(-1) ?? null) : undefined);
    }
    builder.end();
  }
  return builder.done();
}

/**
 * Parses a `versioned` log. `w x 3<2` replaces version 2 with 3, `w x 1<-` replaces the initial state, and `w x ?` has
 * no result.
 */
export function parseVersionedLog(lines: readonly string[], options: LogOptions = {}): Transactions {
  const builder = createTransactionsBuilder('versioned', {
    hasRealTime: true,
    enforcesSessionOrder: false,
    ...options,
  });
  for (const { session, outcome, rows, operations } of parseLines(lines)) {
    builder.begin(session, outcome, ...rows);
    for (const [kind, key, value] of operations) {
      const [version, replaced] = value.split('<').map((number) => (number === '-' ? null : Number(number)));
      if (value === '?') builder.write(key, undefined, undefined);
      else if (kind === 'w') builder.write(key, version!, replaced);
      else builder.read(key, outcome === TX_OUTCOME.ok ? version : undefined);
    }
    builder.end();
  }
  return builder.done();
}

function parseLines(lines: readonly string[]) {
  return lines.map((line, t) => {
    const [, session, outcome = 'ok', from, to, operations] =
      /^(\d+)(?: (ok|info|fail))?(?: (\d+)\.\.(\d+))?: (.*)$/.exec(line)!;
    const rows = from === undefined ? ([t, lines.length + t] as const) : ([Number(from), Number(to)] as const);
    return {
      session: Number(session),
      outcome: TX_OUTCOME[outcome as 'ok'],
      rows,
      operations: operations!.split('; ').map((operation) => operation.split(' ') as [string, string, string]),
    };
  });
}

function parseElements(value: string): number[] {
  return value === '-' ? [] : value.split(',').map(Number);
}
