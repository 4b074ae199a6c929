import type { ClientSession, OperationCompletion } from '../workload/session.js';
import { runFinalReads } from './final-reads.js';

type Page = { accounts?: unknown[]; more?: boolean } | undefined;

/** What is asked of a node that answers with these pages; undefined: an error. */
function pagesRequested(page: (after: string | undefined) => Page, accounts: Record<string, number> = {}): unknown[] {
  const cursors: unknown[] = [];
  const queue: (() => void)[] = [];
  const harness = {
    perform({ arguments: args }, done) {
      cursors.push(args.after);
      const result = page(args.after as string | undefined);
      const kind = result === undefined ? 'fail' : 'ok';
      queue.push(() => done({ kind, result: result ?? {} } as OperationCompletion));
    },
  } as ClientSession;
  let isDone = false;
  runFinalReads(
    harness,
    { nodes: ['n1'], accounts },
    [],
    { isSuspected: () => false, isUndisturbed: () => true },
    () => {
      isDone = true;
    },
  );
  while (queue.length > 0) queue.shift()!();
  expect(isDone).toBe(true);
  return cursors;
}

const names = Array.from({ length: 3000 }, (_, i) => ({ account: String(i + 1) }));

test('a node is asked for all its accounts, in whatever order they come', () => {
  const page = (after = '0') => ({ accounts: names.slice(Number(after), Number(after) + 1000), more: after < '2000' });
  expect(pagesRequested(page)).toEqual([undefined, '1000', '2000']);
});

test.each<[string, Page, number]>([
  ['gives an error', undefined, 1],
  ['says that this was all', { accounts: names, more: false }, 1],
  ['tells the same again', { accounts: names, more: true }, 2],
  ['tells nothing', { accounts: [], more: true }, 1],
  ['tells what has no name', { accounts: [null, 7, { account: 7 }], more: true }, 1],
])('a node that %s is asked no more', (_what, page, count) => {
  expect(pagesRequested(() => page)).toHaveLength(count);
});

test('a node that makes up accounts is not asked for ever', () => {
  const page = (after = '0') => ({ accounts: [{ account: String(Number(after) + 1) }], more: true });
  expect(pagesRequested(page, { a: 1, b: 1 })).toHaveLength(1002);
});

test.each([
  [
    'lets a question pass though nothing is in its way is asked nothing more',
    true,
    ['dump n1', 'dump n2', 'outcome n1', 'outcome n1'],
  ],
  [
    'a fault keeps from answering is asked everything',
    false,
    ['dump n1', 'dump n2', 'outcome n1', 'outcome n2', 'outcome n1', 'outcome n2'],
  ],
])('a node that %s', (_what, isUndisturbed, expected) => {
  const requests: string[] = [];
  const harness = {
    perform({ at, name }, done) {
      requests.push(`${name} ${at}`);
      done({ kind: 'info', result: {}, timedOut: at === 'n2' } as OperationCompletion);
    },
  } as ClientSession;
  const unresolved = ['c1-1', 'c1-2'].map((tx) => ({ tx, nodes: ['n1', 'n2'] }));
  const done = jest.fn();
  runFinalReads(
    harness,
    { nodes: ['n1', 'n2'], accounts: {} },
    unresolved,
    { isSuspected: () => false, isUndisturbed: () => isUndisturbed },
    done,
  );
  expect(requests).toEqual(expected);
  expect(done).toHaveBeenCalledTimes(1);
});
