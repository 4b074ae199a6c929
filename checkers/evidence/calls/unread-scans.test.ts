import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import { historyOfStoreCalls } from '../../../test/support/checkers/store-histories.js';
import { CHECKERS } from '../../registry.js';
import { runChecker } from '../../verdict/run-checker.js';

const RENAME = { values: 'page.rows', 'values.key': 'topic', 'values.value': 'text' };
const X = { topic: 'x', text: 1 };
const Y = { topic: 'y', text: 2 };

/** The first scan is empty, so only the second one shows where the keys are. */
function checkScans(rename: Record<string, string>, rows: object[], checker = 'snapshot-consistency') {
  const operations = { survey: { means: 'scan', rename: { ...RENAME, ...rename } } };
  const spec = {
    ...historyFromEvents({}, []).header.spec,
    open: true as const,
    meanings: { operations },
    readOnly: { survey: true },
  };
  const calls = [
    { client: 'c1', request: { do: 'survey' }, result: { took: 3, page: { rows: [] } } },
    { client: 'c1', request: { do: 'put', key: 'x', value: 1 } },
    { client: 'c1', request: { do: 'put', key: 'y', value: 2 }, overlapsNext: true },
    { client: 'c2', request: { do: 'survey' }, result: { took: 3, page: { rows } } },
  ];
  const options = checker === 'linearizability' ? { model: 'register' } : {};
  return runChecker(CHECKERS[checker], historyOfStoreCalls(calls, { spec, nodes: ['n1'] }), options);
}

test.each<[Record<string, string>, object[], string]>([
  [{ values: 'rows' }, [X, Y], 'rename: {values: page.rows}'],
  [{ values: 'rows' }, [], 'rename: {values: FIELD}'],
  [{ values: 'page' }, [X, Y], 'rename: {values: page.rows}'],
  [{ 'values.value': 'txt' }, [X, Y], 'without "txt". Map the right field, as in "rename: {values.value: text}"'],
  [{ 'values.key': 'name' }, [X, Y], 'without "name". Map the right field, as in "rename: {values.key: topic}"'],
])('the wrong rename %j with the rows %j gets advice', (rename, rows, advice) => {
  expect(checkScans(rename, rows)).toMatchObject({ verdict: 'unknown', why: expect.stringContaining(advice) });
});

test.each(['snapshot-consistency', 'read-your-writes', 'linearizability'])(
  '%s rejects two values of one key',
  (name) => {
    expect(checkScans({}, [{ ...X, text: 9 }, X, Y], name)).toMatchObject({
      verdict: 'unknown',
      why: expect.stringContaining('the key "x" twice, with the values 9 and 1'),
    });
  },
);

test('a scan may repeat an entry', () => {
  expect(checkScans({}, [X, X, Y]).verdict).toBe('pass');
});
