import { checkAssignmentOutput } from '../../../campaigns/outputs.js';

// Outputs that real programs print for a correct run, although they deviate from the assignment's format.

const branches = (...ids: number[]) => ids.map((id) => `{"id": ${id}, "type": "branch", "balance": 100}`).join(',\n');
const customer = (id: number, ...events: string[]) =>
  `{"id": ${id}, "type": "customer", "events": [${events.map((event, i) => `{"id": ${10 * id + i}, ${event}}`).join(', ')}]}`;
const deposit = (money: number) => `"interface": "deposit", "money": ${money}`;
const query = '"interface": "query"';
const replies = (id: number, ...balances: number[]) =>
  `{"id": ${id}, "recv": [${balances.map((balance) => (balance === 0 ? '{"interface": "deposit", "result": "success"}' : `{"interface": "query", "balance": ${balance}}`)).join(', ')}]}`;

const replyList = (id: number, ...balances: number[]) =>
  replies(id, ...balances).slice('{"id": 1, "recv": '.length, -1);

const TWO_CUSTOMERS = `[${customer(1, deposit(5), query)},\n${customer(2, deposit(7), query)},\n${branches(1, 2)}]`;
const verdict = (input: string, output: string) => checkAssignmentOutput('branch-bank', input, output).verdict;

test.each<[string, string]>([
  ['from customers that ran in file order', `[${replies(1, 0, 105)}, ${replies(2, 0, 112)}]`],
  ['from customers that ran in reverse order', `[${replies(1, 0, 112)}, ${replies(2, 0, 107)}]`],
  ['from concurrent customers whose queries ran last', `[${replies(1, 0, 112)}, ${replies(2, 0, 112)}]`],
  [
    'with server log lines',
    `Server listening on 50051\n[INFO] ready\n[${replies(1, 0, 105)}, ${replies(2, 0, 112)}]\nbye`,
  ],
  [
    'that repeats earlier replies with each new one',
    [replies(1, 0), replies(1, 0, 105), replies(2, 0), replies(2, 0, 112)].join('\n'),
  ],
  ['that repeats the whole list', `[${replies(1, 0, 105)}]\n[${replies(1, 0, 105)}, ${replies(2, 0, 112)}]`],
  ['inside a wrapper object', `{"status": "done", "customers": [${replies(1, 0, 105)}, ${replies(2, 0, 112)}]}`],
  ['keyed by customer', `{"1": ${replyList(1, 0, 105)}, "Customer 2": ${replyList(2, 0, 112)}}`],
  ['with a label before each value', `Customer 1: ${replies(1, 0, 105)}\nCustomer 2: ${replies(2, 0, 112)}`],
  ['with JSON log entries', `{"level": "info", "msg": "up"}\n[${replies(1, 0, 105)}, ${replies(2, 0, 112)}]`],
  ['with another word for success', `[${replies(1, 0, 105)}, ${replies(2, 0, 112)}]`.replaceAll('"success"', 'true')],
])('accepts an output %s', (_, output) => expect(verdict(TWO_CUSTOMERS, output)).toBe('pass'));

test("a customer must see its own deposit, and may or may not see another customer's", () => {
  expect(verdict(TWO_CUSTOMERS, `[${replies(1, 0, 105)}, ${replies(2, 0, 107)}]`)).toBe('pass');
  expect(verdict(TWO_CUSTOMERS, `[${replies(1, 0, 107)}, ${replies(2, 0, 112)}]`)).toBe('fail');
  expect(verdict(TWO_CUSTOMERS, `[${replies(1, 0, 105)}, ${replies(2, 0, 105)}]`)).toBe('fail');
});

test('a customer that is listed twice has a single session', () => {
  const input = `[${customer(1, deposit(5), query)}, ${customer(1, deposit(7), query)}, ${branches(1)}]`;
  expect(verdict(input, `[${replies(1, 0, 105)}, ${replies(1, 0, 112)}]`)).toBe('pass');
  expect(verdict(input, `[${replies(1, 0, 105)}, ${replies(1, 0, 105)}]`)).toBe('fail');
});

describe('several customers in phase 3', () => {
  const at = (branch: number, event: string) => `${event}, "branch": ${branch}`;
  const input = `[${customer(1, at(1, deposit(5)), at(2, query))}, ${customer(2, at(2, deposit(7)), at(1, query))}, ${branches(1, 2)}]`;
  const verdictFor = (first: number, second: number) =>
    verdict(input, `[${replies(1, 0, first)}, ${replies(2, 0, second)}]`);

  test.each([
    [112, 107],
    [105, 112],
    [112, 112],
  ])('accepts %d and %d: each customer sees its own writes and possibly others', (first, second) => {
    expect(verdictFor(first, second)).toBe('pass');
  });

  test.each([
    ['no deposit', 100, 112],
    ["only the other customer's deposit", 107, 112],
    ['no deposit, although the other customer sees its own', 105, 100],
    ['a balance that no deposits add up to', 106, 107],
  ])('rejects an output in which a customer sees %s', (_, first, second) =>
    expect(verdictFor(first, second)).toBe('fail'),
  );

  test("the later query must see the deposit that was made at the query's branch", () =>
    expect(verdictFor(105, 107)).toBe('fail'));
});

test('with fifty customers and distinct amounts, the verdict is unknown if the search reaches its limit', () => {
  const all = Array.from({ length: 50 }, (_, i) => i + 1);
  const balanceAfter = (count: number) => 100 + (count * (count + 19)) / 2;
  const input = `[${all.map((id) => customer(id, query, deposit(id + 9), query)).join(',\n')}, ${branches(...all)}]`;
  const checkWithOffset = (offset: number) => {
    const balances = all.map((id) => replies(id, balanceAfter(id - 1), 0, balanceAfter(id) + (id === 45 ? offset : 0)));
    return checkAssignmentOutput('branch-bank', input, `[${balances.join()}]`);
  };
  expect(checkWithOffset(0).verdict).toBe('pass');
  expect(checkWithOffset(-balanceAfter(45)).verdict).toBe('fail');
  expect(checkWithOffset(3)).toMatchObject({
    verdict: 'unknown',
    because: expect.stringContaining('too many possible orders'),
  });
});
