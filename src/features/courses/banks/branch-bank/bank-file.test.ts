import { type BankFile, readBankFile } from './bank-file.js';

const read = (text: string) => readBankFile({ file: 'input.json', text });
const branch = (id: number, balance: number | string = 400) => `{"id":${id},"type":"branch","balance":${balance}}`;

/** Reduces each customer to its ID and its events, each as [id, interface, amount, branch]. */
const eventsOf = ({ customers }: BankFile) =>
  customers.map(({ id, events }) => [
    id,
    ...events.map((event) => [event.id, event.interface, event.amount, event.branch]),
  ]);

test('phase 1: customers use the branch with their own ID, and events are sorted by ID', () => {
  const file = read(`[
    {"id":1,"type":"customer","events":[{"id":1,"interface":"query"}]},
    {"id":2,"type":"customer","events":[{"id":3,"interface":"query","money":5},{"id":2,"interface":"deposit","money":170}]},
    ${branch(1)},
    ${branch(2)}
  ]`);
  expect(file).toEqual({
    phase: 1,
    decimals: 0,
    customers: [
      { id: 1, line: 2, events: [{ line: 2, id: 1, interface: 'query', amount: undefined, branch: 1 }] },
      {
        id: 2,
        line: 3,
        events: [
          { line: 3, id: 2, interface: 'deposit', amount: 170, branch: 2 },
          { line: 3, id: 3, interface: 'query', amount: undefined, branch: 2 },
        ],
      },
    ],
    branches: [
      { id: 1, line: 4, balance: 400 },
      { id: 2, line: 5, balance: 400 },
    ],
  });
});

test('phase 2: accepts several keys for the request ID and keeps the file order', () => {
  const file = read(`[
    {"id":7,"type":"customer","customer-requests":[
      {"customer-request-id":9,"interface":"deposit","money":10},
      {" customer-request-id ":2,"interface":"withdraw","money":10},
      {"customer-requests":4,"interface":"deposit","money":10}]},
    ${branch(7)}]`);
  expect([file.phase, eventsOf(file)]).toEqual([
    2,
    [[7, [9, 'deposit', 10, 7], [2, 'withdraw', 10, 7], [4, 'deposit', 10, 7]]],
  ]);
});

test('phase 3: reads the target from branch or dest, and allows missing or duplicate IDs', () => {
  const file = read(`[
    {"id":1,"type":"customer","events":[
      {"id":5,"interface":"Deposit","money":400,"branch":1},
      {"id":2,"interface":"query","dest":2},
      {"id":5,"interface":"query","branch":"1"}]},
    {"id":2,"type":"customer","events":[{"interface":"query","dest":2}]},
    {"id":1,"type":"bank","balance":0}, {"id":2,"type":"bank","balance":0}]`);
  expect([file.phase, eventsOf(file)]).toEqual([
    3,
    [
      [1, [5, 'deposit', 400, 1], [2, 'query', undefined, 2], [5, 'query', undefined, 1]],
      [2, [undefined, 'query', undefined, 2]],
    ],
  ]);
});

test('accepts several values and single quotes, and derives the minor unit from the longest fraction', () => {
  const file = read(`{'id': 1, 'type': 'customer', 'events': [{'id': 1, 'interface': 'deposit', 'money': 12.50}]}
{'id': 1, 'type': 'branch', 'balance': 400}`);
  expect([file.decimals, file.branches[0]!.balance, eventsOf(file)]).toEqual([1, 4000, [[1, [1, 'deposit', 125, 1]]]]);
});

const customer = (events: string, key = 'events') => `{"id":1,"type":"customer","${key}":[${events}]}`;

test.each([
  ['', 'input.json:1: the file is empty: expected a list of customers and branches'],
  ['[4]', 'input.json:1: expected a customer or a branch, found 4'],
  [`[${customer('')}]`, 'input.json:1: the file has no branch'],
  [`[${branch(1)}]`, 'input.json:1: the file has no customer'],
  ['[\n{"id":1,"type":"clerk"}]', 'input.json:2: "type" must be "customer" or "branch", found "clerk"'],
  ['[{"id":1}]', 'input.json:1: "type" must be "customer" or "branch", but it is missing'],
  ['[{"id":"x","type":"branch"}]', 'input.json:1: a branch needs an integer "id"'],
  [`[{"id":1,"type":"customer"},${branch(1)}]`, 'input.json:1: customer 1 has no "events"'],
  [`[{"id":1,"type":"customer","events":4},${branch(1)}]`, 'input.json:1: "events" must be a list, found 4'],
  [`[${branch(1)},\n${branch(1)},${customer('')}]`, 'input.json:2: branch 1 is already defined on line 1'],
  [
    `[${customer('')},${branch(1)},\n${branch(2, 300)}]`,
    'input.json:2: branch 2 starts with 300, but branch 1 starts with 400',
  ],
  [`[${customer('')},${branch(1, -1)}]`, 'input.json:1: branch 1 has the initial balance -1: expected 0 or more'],
  [`[${customer('')},{"id":1,"type":"branch"}]`, 'input.json:1: branch 1 has no "balance"'],
  [`[${customer('')},${branch(1, '"lots"')}]`, 'input.json:1: "balance" is "lots": expected a number'],
  [`[${customer('\n4')},${branch(1)}]`, 'input.json:2: expected an event of customer 1, found 4'],
  [
    `[${customer('\n{"interface":"transfer"}')},${branch(1)}]`,
    'input.json:2: "interface" must be one of query, deposit, withdraw, found "transfer"',
  ],
  [`[${customer('{}')},${branch(1)}]`, 'input.json:1: "interface" must be one of'],
  [`[${customer('{"interface":"deposit"}')},${branch(1)}]`, 'input.json:1: a deposit event needs "money"'],
  [
    `[${customer('{"interface":"withdraw","money":-5}')},${branch(1)}]`,
    'input.json:1: the amount of a withdraw event must be positive, found -5',
  ],
  [
    `[${customer('{"interface":"deposit","money":1e16}')},${branch(1)}]`,
    'input.json:1: "money" is 1e16: expected a number that can be represented exactly',
  ],
  [
    `[${customer('{"interface":"query"}')},${branch(2)},${branch(3)}]`,
    'input.json:1: customer 1 uses the branch with the same ID, but there is no branch 1: the branches are 2, 3',
  ],
  [
    `[${customer('{"interface":"query","branch":9}')},${branch(1)}]`,
    'input.json:1: there is no branch 9: the branches are 1',
  ],
  [
    `[${customer('{"interface":"query","branch":1},\n{"interface":"query"}')},${branch(1)}]`,
    'input.json:2: this event has no "branch", although other events in the file have one',
  ],
  [
    `[${customer('{"interface":"query"}', 'customer-requests')},${branch(1)}]`,
    'input.json:1: a request needs an integer "customer-request-id"',
  ],
])('rejects %j with a line number and a reason', (text, message) => {
  expect(() => read(text)).toThrow(message);
});

test.each([
  ['1.5e1', 0, 15],
  ['12.50', 1, 125],
  ['5e-2', 2, 5],
])('accepts the amount %s under the key "amount"', (written, decimals, amount) => {
  const file = read(`[${customer(`{"interface":"deposit","amount":${written}}`)},${branch(1, '1e0')}]`);
  expect([file.decimals, file.customers[0]!.events[0]!.amount, file.branches[0]!.balance]).toEqual([
    decimals,
    amount,
    10 ** decimals,
  ]);
});
