import { TESTDATA, useServiceRuns } from './run-service.js';

// A key that stays locked and a retry that is booked again, beside a correct service that gives the same statuses.

const { conformWith, testWithServers } = useServiceRuns();

const DEPOSIT = { in: { http: 'POST /in', means: 'deposit' } };
const WITHDRAW = { out: { http: 'POST /out', means: 'withdraw' } };

const CASES: [title: string, flaw: string, updates: object, scenario: string, code: number, report: RegExp][] = [
  ['a locked account fails', 'locked', DEPOSIT, 'concurrent', 1, /"in" no longer works for account ann: it meets a/],
  ['a retry that is booked again fails', 'forgets', DEPOSIT, 'retries', 1, /money-conservation\//],
  ['a retry that gets 409 passes', 'refuses duplicates', { ...DEPOSIT, ...WITHDRAW }, 'retries', 0, /1 passed/],
];

for (const [title, flaw, updates, scenario, code, report] of CASES) {
  const system = {
    name: 'accounts',
    accounts: { ann: 5, bob: 5 },
    operations: { ...updates, sheet: { http: 'GET /sheet', means: 'balances' } },
    tolerates: { crashes: false, loss: false },
    checks: ['money-conservation'],
    members: {
      command: `node ${TESTDATA}/accounts/server.cjs {host} {port.http}`,
      ports: ['http'],
      env: { FLAW: flaw },
    },
  };
  testWithServers(system)(title, async () => {
    const result = await conformWith(system, ['--sim', '--no-shrink', '--seeds', '1', '--only', scenario]);
    expect([result.code, result.out.replace(/\s+/g, ' ')]).toEqual([code, expect.stringMatching(report)]);
  });
}
