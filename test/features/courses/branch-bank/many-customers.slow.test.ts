import { checkAssignmentOutput } from '../../../campaigns/outputs.js';

/** Each visit deposits 5 and queries. `visits` has the customers in input order, and `runs` their positions in time. */
function generateVisits(visits: readonly number[], runs: readonly number[]): { input: string; output: string } {
  const customers = visits.map((id, i) => ({
    id,
    type: 'customer',
    events: [
      { id: 2 * i + 1, interface: 'deposit', money: 5 },
      { id: 2 * i + 2, interface: 'query' },
    ],
  }));
  const branches = [...new Set(visits)].map((id) => ({ id, type: 'branch', balance: 100 }));
  const replies = runs.map((visit, time) => ({
    id: visits[visit],
    recv: [
      { interface: 'deposit', result: 'success' },
      { interface: 'query', balance: 105 + 5 * time },
    ],
  }));
  return { input: JSON.stringify([...customers, ...branches]), output: JSON.stringify(replies, null, 1) };
}

const twice = (count: number) => Array.from({ length: 2 * count }, (_, i) => (i % count) + 1);

test.each([
  ['the input', twice(36), (visit: number) => visit],
  ['the output', twice(100), (visit: number) => (visit < 100 ? 99 - visit : visit)],
])('decides many customers who come twice, in the order of %s', (_, visits, visitAt) => {
  const { input, output } = generateVisits(visits, [...visits.keys()].map(visitAt));
  expect(checkAssignmentOutput('branch-bank', input, output)).toMatchObject({ verdict: 'pass' });
  expect(checkAssignmentOutput('branch-bank', input, output.replace(': 300', ': 99')).verdict).toBe('fail');
});

/** Each customer deposits its amount and queries, and later withdraws it and queries. One query is off by `error`. */
function checkRoundTrips(amounts: readonly number[], wrongVisit: number, error: number) {
  let balance = 400;
  const visits = [1, -1].flatMap((sign) =>
    amounts.map((money, i) => {
      balance += sign * money;
      return { id: i + 1, name: sign > 0 ? 'deposit' : 'withdraw', money, balance };
    }),
  );
  visits[wrongVisit].balance += error;
  const customers = visits.map(({ id, name, money }) => ({
    id,
    type: 'customer',
    events: [{ interface: name, money }, { interface: 'query' }],
  }));
  const branches = amounts.map((_, i) => ({ id: i + 1, type: 'branch', balance: 400 }));
  const replies = visits.map(({ id, name, balance }) => ({
    id,
    recv: [
      { interface: name, result: 'success' },
      { interface: 'query', balance },
    ],
  }));
  return checkAssignmentOutput('branch-bank', JSON.stringify([...customers, ...branches]), JSON.stringify(replies));
}

test.each([
  ['equal amounts', Array(50).fill(10), 0, 27],
  ['one odd amount', [...Array(99).fill(10), 3], 150, 5],
  ['different amounts', Array.from({ length: 500 }, (_, i) => 25 * (i + 1)), 499, -10],
])('a balance that no combination of %s gives fails', (_, amounts, visit, error) => {
  expect(checkRoundTrips(amounts, visit, 0).verdict).toBe('pass');
  expect(checkRoundTrips(amounts, visit, error).verdict).toBe('fail');
});
