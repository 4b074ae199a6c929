/** A queue excuses a missing reply only until it has been idle for a timeout, whatever its pace and its order. */
import { javascriptProgram, useStdioPrograms } from '../../support/examples/stdio-programs.js';

const { simulate } = useStdioPrograms();

/** Each node takes `ms` for a request, and drops the `dropped`th. `take` is the array method that picks the next one. */
function run(ms: number, clients: number, take: 'shift' | 'pop', dropped = 0) {
  const program = javascriptProgram(`
    const queue = [];
    let count = 0;
    function serve() {
      console.log(answer(queue.${take}()));
      if (queue.length > 0) setTimeout(serve, ${ms});
    }
    readline.createInterface({ input: process.stdin }).on('line', (line) => {
      if (JSON.parse(line).src === 'harness') console.log(answer(line));
      else if (++count !== ${dropped} && queue.push(line) === 1) setTimeout(serve, ${ms});
    });`);
  const scenario = { workload: { clients, operations: clients }, limits: { timeout: '5s', settle: '60s' } };
  const { verdict, violations, coverage } = simulate(program, { scenario }).checks.find(
    ({ checker }) => checker === 'progress',
  )!;
  return {
    verdict,
    rules: [...new Set(violations.map(({ rule }) => rule))],
    codes: coverage.unjudged.map(({ code }) => code),
  };
}

describe.each(['shift', 'pop'] as const)('a queue that is served with %s', (take) => {
  test.each([
    [150, 100],
    [2000, 20],
  ])('at %d ms a request is not accused', (ms, clients) => {
    expect(run(ms, clients, take)).toMatchObject({ verdict: 'unknown', rules: [], codes: ['long-queue'] });
  });

  test.each([
    [150, 40],
    [2000, 20],
  ])('at %d ms a request for %d clients must not drop one', (ms, clients) => {
    expect(run(ms, clients, take, 3)).toMatchObject({ verdict: 'fail', rules: ['unanswered'] });
  });
});

test('a longer limits.settle is not advised if the system settled, but left the final reads unanswered', () => {
  const program = javascriptProgram(`
    readline.createInterface({ input: process.stdin }).on('line', (line) => {
      const { src, dest, body } = JSON.parse(line);
      const reply = body.type === 'transfer' ? { type: 'transfer_ok', result: 'applied' } : { type: 'init_ok' };
      if (body.type === 'transfer' || body.type === 'init')
        console.log(JSON.stringify({ src: dest, dest: src, body: { ...reply, in_reply_to: body.msg_id } }));
    });`);
  const { checks, verdict } = simulate(program, {
    scenario: {
      system: 'bank',
      checks: ['money-conservation'],
      workload: undefined,
      steps: [{ transfer: { from: 'a1', to: 'a2', amount: 3 } }],
    },
  });
  expect(checks.flatMap(({ coverage }) => coverage.unjudged)).toContainEqual(
    expect.objectContaining({ reason: 'incomplete-history' }),
  );
  expect(JSON.stringify([checks, verdict])).not.toContain('limits.settle');
});
