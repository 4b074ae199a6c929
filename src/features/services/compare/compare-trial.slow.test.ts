import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { checkModelTrial } from '../../../../test/support/history/trial-histories.js';
import type { StoreChange, StoredRow } from '../../../history/trial-events.js';

/**
 * A request is a short program over two counters and a log. The twin compares plain states, and tries every order of every subset.
 * The checker sees the same runs only as rows, among IDs, times and hashes that differ in each.
 */

const statement = fc.record({ verb: fc.constantFrom('load', 'store', 'add', 'log'), counter: fc.constantFrom(0, 1) });
type Statement = { verb: string; counter: number; request: number };

const request = fc.record({
  program: fc.array(statement, { minLength: 1, maxLength: 4 }),
  /** A request that is not acknowledged stops after this many statements. */
  stopsAfter: fc.option(fc.nat(4), { nil: undefined, freq: 2 }),
});

function execute(statements: readonly Statement[]) {
  const counters = [10, 20];
  const registers = [0, 0];
  const log = [] as string[];
  for (const { verb, counter, request } of statements)
    if (verb === 'load') registers[request] = counters[counter];
    else if (verb === 'store') counters[counter] = registers[request] + request + 1;
    else if (verb === 'add') counters[counter] += request + 1;
    else log.push(`value ${registers[request]}`);
  return { counters, log: log.sort() };
}

function toRows({ counters, log }: ReturnType<typeof execute>, number: number): StoreChange[] {
  const timeOf = (seconds: number) => new Date(1.7e12 + 1000 * seconds).toISOString();
  const entries = log.map((text, i) => ({
    id: 1e7 + 100 * number + i,
    hash: createHash('sha1').update(`${number} ${i}`).digest('hex'),
    event: JSON.stringify({ text: `${text} at ${timeOf(number)}`, by: `n${1 + (number % 2)}` }),
  }));
  const changed = [0, 1].filter((id) => counters[id] !== 10 * (id + 1));
  return [
    { name: 'log', kind: 'table', added: number % 2 ? entries : entries.reverse(), removed: [] },
    {
      ...{ name: 'counters', kind: 'table', primaryKey: ['id'] },
      added: changed.map((id) => ({ id, value: counters[id], at: timeOf(number + 1) })),
      removed: changed.map((id) => ({ id, value: 10 * (id + 1), at: timeOf(0) })),
    },
  ];
}

function listArrangements(items: number[]): number[][] {
  return [
    [],
    ...items.flatMap((one) => listArrangements(items.filter((other) => other !== one)).map((rest) => [one, ...rest])),
  ];
}

test('fails exactly the trials whose state no order of the acknowledged requests and any others gives', async () => {
  const seen = { pass: 0, fail: 0 };
  const turns = fc.array(fc.nat(1), { minLength: 8, maxLength: 8 });
  await fc.assert(
    fc.property(fc.array(request, { minLength: 1, maxLength: 2 }), turns, (requests, schedule) => {
      const programs = requests.map(({ program }, i) => program.map((one) => ({ ...one, request: i })));
      const left = programs.map((program, i) => program.slice(0, requests[i].stopsAfter));
      const observed = execute([...schedule.flatMap((i) => left[i]?.shift() ?? []), ...left.flat()]);
      const isAllowed = listArrangements([...requests.keys()])
        .filter((order) => requests.every(({ stopsAfter }, i) => stopsAfter !== undefined || order.includes(i)))
        .some((order) => isDeepStrictEqual(execute(order.flatMap((i) => programs[i])), observed));

      const names = requests.map((_, i) => `update${i}`);
      const { check } = checkModelTrial(
        (order, number) => ({
          changes: toRows(execute(order.flatMap((name) => programs[names.indexOf(name)] ?? [])), number),
        }),
        {
          order: names,
          changes: toRows(observed, 999),
          outcomes: requests.map(({ stopsAfter }) => (stopsAfter === undefined ? 'acknowledged' : 'error')),
          // This excuses the errors, so that only the state counts.
          fields: { outlastsClients: true },
        },
      );
      expect(check.verdict).toBe(isAllowed ? 'pass' : 'fail');
      seen[isAllowed ? 'pass' : 'fail']++;
    }),
    { seed: 1, numRuns: 300 },
  );
  expect(Math.min(seen.pass, seen.fail)).toBeGreaterThan(30);
});

describe('a request that has timed out in a race, and that a retry completes', () => {
  /** The columns of one order that differ from their first values, and the tags of that order. */
  type Stored = { order?: StoredRow; tags?: string[] };
  const FIRST = { id: 1, address: 'old', carrier: 'none', revision: 1 };
  const toChanges = ({ order, tags = [] }: Stored): StoreChange[] => [
    { name: 'orders', kind: 'table', primaryKey: ['id'], added: [{ ...FIRST, ...order }], removed: [FIRST] },
    { name: 'tags', kind: 'table', added: tags.map((tag) => ({ order: 1, tag })), removed: [] },
  ];
  const check = (slow: Stored, other: Stored, both: Stored, left: Stored) =>
    checkModelTrial(
      (order) => ({ changes: toChanges(order.length === 2 ? both : ({ slow, other }[order[0]] ?? {})) }),
      {
        order: ['slow', 'other'],
        outcomes: ['timeout', 'acknowledged'],
        changes: toChanges(left),
        resent: toChanges(both),
      },
    ).verdict;
  const [address, carrier] = [{ address: 'new' }, { carrier: 'post' }];

  test('passes if it was abandoned between two similar rows', () => {
    const tags = ['gift', 'fragile'];
    expect(check({ tags }, { order: carrier }, { order: carrier, tags }, { order: carrier, tags: ['gift'] })).toBe(
      'pass',
    );
  });

  test('passes if it was abandoned after a change of the row that the other request changes', () => {
    const [order, tags] = [{ ...address, ...carrier }, ['gift']];
    expect(check({ order: address, tags }, { order: carrier }, { order, tags }, { order })).toBe('pass');
  });

  test('fails if it has finished, and lost an update', () => {
    const revised = (revision: number, order: StoredRow) => ({ order: { ...order, revision } });
    const both = { ...address, ...carrier };
    expect(check(revised(2, address), revised(2, carrier), revised(3, both), revised(2, both))).toBe('fail');
  });
});
