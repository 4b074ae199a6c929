import { checkAssignmentOutput } from '../../campaigns/outputs.js';

/** What people's programs print for a right run, though not as the task has it. */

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
  ['one customer after the other', `[${replies(1, 0, 105)}, ${replies(2, 0, 112)}]`],
  ['in another order', `[${replies(1, 0, 112)}, ${replies(2, 0, 107)}]`],
  ['all at once, with the queries at the end', `[${replies(1, 0, 112)}, ${replies(2, 0, 112)}]`],
  [
    'with what its servers wrote',
    `Server listening on 50051\n[INFO] ready\n[${replies(1, 0, 105)}, ${replies(2, 0, 112)}]\nbye`,
  ],
  [
    'each answer with those before it',
    [replies(1, 0), replies(1, 0, 105), replies(2, 0), replies(2, 0, 112)].join('\n'),
  ],
  ['the whole list again each time', `[${replies(1, 0, 105)}]\n[${replies(1, 0, 105)}, ${replies(2, 0, 112)}]`],
  ['in an object around it', `{"status": "done", "customers": [${replies(1, 0, 105)}, ${replies(2, 0, 112)}]}`],
  ['by customer', `{"1": ${replyList(1, 0, 105)}, "Customer 2": ${replyList(2, 0, 112)}}`],
  ['with words before it', `Customer 1: ${replies(1, 0, 105)}\nCustomer 2: ${replies(2, 0, 112)}`],
  ['with a log in JSON', `{"level": "info", "msg": "up"}\n[${replies(1, 0, 105)}, ${replies(2, 0, 112)}]`],
  ['with other words for success', `[${replies(1, 0, 105)}, ${replies(2, 0, 112)}]`.replaceAll('"success"', 'true')],
])('%s', (_, output) => expect(verdict(TWO_CUSTOMERS, output)).toBe('pass'));

test('everybody finds his own deposit, and of the others’ what his branch has heard', () => {
  expect(verdict(TWO_CUSTOMERS, `[${replies(1, 0, 105)}, ${replies(2, 0, 107)}]`)).toBe('pass');
  expect(verdict(TWO_CUSTOMERS, `[${replies(1, 0, 107)}, ${replies(2, 0, 112)}]`)).toBe('fail');
  expect(verdict(TWO_CUSTOMERS, `[${replies(1, 0, 105)}, ${replies(2, 0, 105)}]`)).toBe('fail');
});

test('a customer who is listed twice', () => {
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
  ])('each finds his own writes, and perhaps those of others: %d, %d', (first, second) => {
    expect(verdictFor(first, second)).toBe('pass');
  });

  test.each([
    ['nothing', 100, 112],
    ['only what the other wrote', 107, 112],
    ['neither, though the other finds all', 105, 100],
    ['what nobody wrote', 106, 107],
  ])('whoever finds %s does not find his own', (_, first, second) => expect(verdictFor(first, second)).toBe('fail'));

  test('who asks last finds what was written at that branch', () => expect(verdictFor(105, 107)).toBe('fail'));
});

test('of fifty customers with amounts of their own nobody can try all executions', () => {
  const all = Array.from({ length: 50 }, (_, i) => i + 1);
  const balanceAfter = (count: number) => 100 + (count * (count + 19)) / 2;
  const input = `[${all.map((id) => customer(id, query, deposit(id + 9), query)).join(',\n')}, ${branches(...all)}]`;
  const checkWithOffset = (offset: number) => {
    const balances = all.map((id) => replies(id, balanceAfter(id - 1), 0, balanceAfter(id) + (id === 45 ? offset : 0)));
    return checkAssignmentOutput('branch-bank', input, `[${balances.join()}]`);
  };
  expect(checkWithOffset(0).verdict).toBe('pass');
  expect(checkWithOffset(-balanceAfter(45)).verdict).toBe('fail');
  expect(checkWithOffset(3)).toMatchObject({ verdict: 'unknown', because: expect.stringContaining('too many orders') });
});
