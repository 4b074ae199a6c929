import { formatSavedScenario } from './saved-scenario.js';

test('pauses become waits of at most two seconds, and an interrupted step expects nothing', () => {
  const step = { client: 'c1', do: 'balance' };
  const observed = [
    { idleMs: 3, completions: [{ kind: 'ok', result: { balance: 6, clock: 9 } }] },
    { idleMs: 60_000, completions: [{ kind: 'info' }, { kind: 'ok' }] },
  ] as const;
  const text = formatSavedScenario({}, [step, { together: [step, step] }, step], observed);
  expect(text.split('\n').slice(1, -1)).toEqual([
    'recorded: true',
    'steps:',
    '  - {client: c1, do: balance, expect: {balance: 6}}',
    '  - {wait: 2000ms}',
    '  - together:',
    '      - {client: c1, do: balance, expect: info}',
    '      - {client: c1, do: balance, expect: ok}',
    '  - {client: c1, do: balance}',
  ]);
});

test.each([
  [{ ok: false }, '{ok: false}'],
  [{ status: 409 }, '{status: 409}'],
  [{ status: 200, ok: true }, 'ok'],
])('the result %j is expected as %s', (result, expected) => {
  const text = formatSavedScenario({}, [{ do: 'book' }], [{ idleMs: 0, completions: [{ kind: 'ok', result }] }]);
  expect(text).toContain(`expect: ${expected}}`);
});
