import type { ClientSession, OperationCompletion } from '../../system/clients/session.js';
import { runFinalReads } from './final-reads.js';

type Page = { accounts?: unknown[]; more?: boolean } | undefined;

/** Returns the cursor of each request to a node that replies with these pages. An undefined page is an error reply. */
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
    { nodes: ['n1'], accounts, unresolved: [] },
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

test('reads all pages of a node, even if its accounts are not in string order', () => {
  const page = (after = '0') => ({ accounts: names.slice(Number(after), Number(after) + 1000), more: after < '2000' });
  expect(pagesRequested(page)).toEqual([undefined, '1000', '2000']);
});

test.each<[string, Page, number]>([
  ['returns an error', undefined, 1],
  ['marks a page as the last', { accounts: names, more: false }, 1],
  ['repeats a page', { accounts: names, more: true }, 2],
  ['returns an empty page', { accounts: [], more: true }, 1],
  ['returns only malformed entries', { accounts: [null, 7, { account: 7 }], more: true }, 1],
])('stops reading when a node %s', (_what, page, count) => {
  expect(pagesRequested(() => page)).toHaveLength(count);
});

test('stops reading a node that keeps inventing accounts', () => {
  const page = (after = '0') => ({ accounts: [{ account: String(Number(after) + 1) }], more: true });
  expect(pagesRequested(page, { a: 1, b: 1 })).toHaveLength(1002);
});

test.each([
  [
    'skips the outcome queries to a node that timed out without a fault',
    true,
    ['dump n1', 'dump n2', 'outcome n1', 'outcome n1'],
  ],
  [
    'keeps querying a node whose timeout a fault may explain',
    false,
    ['dump n1', 'dump n2', 'outcome n1', 'outcome n2', 'outcome n1', 'outcome n2'],
  ],
])('%s', (_what, isUndisturbed, expected) => {
  const requests: string[] = [];
  const harness = {
    perform({ at, name }, done) {
      requests.push(`${name} ${at}`);
      done({ kind: 'info', result: {}, timedOut: at === 'n2' } as OperationCompletion);
    },
  } as ClientSession;
  const unresolved = ['c1-1', 'c1-2'].map((tx) => ({ tx, nodes: () => ['n1', 'n2'] }));
  const done = jest.fn();
  runFinalReads(
    harness,
    { nodes: ['n1', 'n2'], accounts: {}, unresolved },
    { isSuspected: () => false, isUndisturbed: () => isUndisturbed },
    done,
  );
  expect(requests).toEqual(expected);
  expect(done).toHaveBeenCalledTimes(1);
});
