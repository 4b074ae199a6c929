import { cpSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { EXIT } from '../../../src/app/exit-code.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import { runScenario } from '../../../src/run/run.js';
import { runInSimulation } from '../../../src/run/simulate-in-memory.js';
import { withNodeCommand } from '../../../src/scenario/overrides.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { javascriptProgram, summarizeStdioRun, useStdioPrograms } from '../../support/examples/stdio-programs.js';

const { folder, runInRealTime } = useStdioPrograms();

// The JavaScript example node imports ../../link.mjs, which here uses stdio.
const EXAMPLE = [process.execPath, join(folder, 'mutex-ledger/javascript/node.mjs')];
cpSync(join(PACKAGE_ROOT, 'examples/mutex-ledger/javascript/node.mjs'), EXAMPLE[1]!);
cpSync(join(PACKAGE_ROOT, 'test/contracts/stdio/testdata/link.mjs'), join(folder, 'link.mjs'));

const CONTENTION = join(PACKAGE_ROOT, 'scenarios/mutex-ledger/reference-contention.yaml');
const exampleOn = (ids?: string[]) => withNodeCommand(openScenario(CONTENTION), EXAMPLE, ids, 'stdio');

test('local events and `seen` let every checker decide, and a simulation is reproducible', () => {
  const { checks, bytes } = runInSimulation(exampleOn());
  expect(checks.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
  expect(runInSimulation(exampleOn()).bytes).toEqual(bytes);
});

test('a stdio node works with reference nodes on NATS', async () => {
  const { checks } = await runScenario(exampleOn(['n1']), { host: { kind: 'nats', broker: 'embedded' }, out: folder });
  expect(checks.map(({ verdict }) => verdict)).toEqual(Array(9).fill('pass'));
});

test('a run with only stdio nodes does not open its broker', async () => {
  const result = await runScenario(exampleOn(), { host: { kind: 'nats', broker: 'not a broker' }, out: folder });
  expect(result.verdict.verdict).toBe('pass');
});

test('each incarnation gets one init, even if it is slow, quiet or paused', async () => {
  const program = javascriptProgram(`
    readline.createInterface({ input: process.stdin }).on('line', (line) => {
      console.error(line);
      const { type } = JSON.parse(line).body;
      if (type !== 'balance') setTimeout(() => console.log(answer(line)), type === 'init' ? 250 : 0);
    });`);
  const steps = [
    { fault: { pause: 'n2', for: '50ms' } },
    { client: 'c1', at: 'n2', do: 'balance' },
    { fault: { crash: 'n1', for: '10ms' } },
    { wait: '100ms' },
  ];
  const result = await runInRealTime(program, {
    scenario: { workload: undefined, steps, limits: { quiet: '10ms', timeout: '300ms' } },
  });
  expect(summarizeStdioRun(result).violations).toEqual([]);
  const received = (name: string) =>
    readFileSync(join(dirname(result.history!), `${name}.err.log`), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
      .map(({ id, body }) => `${id} ${body.type}${body.type === 'init' ? ` ${body.msg_id}` : ''}`);
  expect(received('n1.1')).toEqual(['1 init 1']);
  expect(received('n1.2')).toEqual(['1 init 1', '2 dump']);
  expect(received('n2.1').slice(0, 3)).toEqual(['1 init 1', '2 balance', '3 dump']);
});

test.each([
  [['--transport', 'stdio'], '--transport requires --node'],
  [['--node', 'node', '--transport', 'stdin'], 'unknown transport "stdin" in --transport. Expected nats or stdio.'],
  [['--node', 'node', '--transport', 'stdio', '--external', 'n1'], 'n1 uses stdio, so it cannot be external'],
])('run %j is a usage error', async (flags, message) => {
  expect(await runCli(['run', CONTENTION, ...flags])).toMatchObject({
    code: EXIT.badInput,
    err: expect.stringContaining(message),
  });
});
