import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

const folder = mkdtempSync(join(tmpdir(), 'user-code-'));
afterAll(() => rmSync(folder, { recursive: true }));

function touchstone(files: Record<string, string>, ...args: string[]) {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const main = join(PACKAGE_ROOT, 'dist/src/cli/main.js');
  const options = { cwd: folder, env: process.env, encoding: 'utf8', timeout: 60_000, killSignal: 'SIGKILL' } as const;
  const { status, signal, stdout, stderr } = spawnSync(process.execPath, [main, ...args], options);
  return { code: status ?? signal, text: (stdout + stderr).replace(/\s+/g, ' ') };
}

/** Runs a node that replies to `read` with `value`, which may be any expression. */
function run({ value = 'null', read = '{}', checks = '', top = '' }, files = {}, ...flags: string[]) {
  const system = `${top}
    module.exports = {name: 'mine', operations: {read: ${read}}, checks: [{linearizability: {model: 'register'}}, ${checks}],
      program: (node) => ({read: (request) => node.reply(request, {type: 'read_ok', value: ${value}})})};`;
  const scenario = '{scenario: test, system: ./system.cjs, nodes: {count: 1}, workload: {operations: 4}}';
  return touchstone(
    { 'system.cjs': system, 'scenario.yaml': scenario, ...files },
    'run',
    'scenario.yaml',
    '--sim',
    ...flags,
  );
}

const checker = (body: string) =>
  `{name: 'mine', says: 'x', rules: {r: {says: 'x', kind: 'safety'}}, needs: {events: 'an event'}, check() { ${body} }}`;

describe('user code that exits with 0', () => {
  test.each<[string, Parameters<typeof run>[0], number, RegExp]>([
    ['a checker of a broken node', { value: '9', checks: checker('process.exit(0)') }, 1, /linearizability\/no-order/],
    ['a checker of a correct node', { checks: checker('process.exit(0)') }, 3, /process.exit\(0\) is not allowed/],
    [
      'the top level of a system file',
      { top: 'process.exit();' },
      2,
      /system.cjs:1:\d+.*process.exit\(\) is not allowed/,
    ],
    ['a function of a system file', { read: '{result: () => process.exit(0)}' }, 2, /read.result threw .*process.exit/],
    ['a node that runs inside Touchstone', { value: 'process.exit(0)' }, 3, /ended with code 0 .* no verdict/],
  ])('%s', (_, system, code, text) => expect(run(system)).toEqual({ code, text: expect.stringMatching(text) }), 60_000);

  test('a checker that imports exit by name', () => {
    const files = { 'mine.mjs': `import { exit } from 'node:process'; export default ${checker('exit(0)')};` };
    expect(run({}, files, '--checker', './mine.mjs').code).toBe(3);
  }, 60_000);

  test('a model', () => {
    const files = {
      'model.cjs': 'module.exports = {init: () => 0, step: () => process.exit(0)};',
      'log.edn': '{:process 0 :type :invoke :f :read :value nil}\n{:process 0 :type :ok :f :read :value 1}\n',
    };
    expect(touchstone(files, 'check', 'log.edn', '--model', './model.cjs')).toEqual({
      code: 3,
      text: expect.stringContaining('process.exit(0) is not allowed'),
    });
  }, 60_000);
});

describe('user code that never returns', () => {
  beforeEach(() => {
    process.env.TOUCHSTONE_CHECK_LIMIT = '1';
  });
  afterEach(() => {
    delete process.env.TOUCHSTONE_CHECK_LIMIT;
  });
  const stopped = (name: string) => ({ code: 3, text: expect.stringContaining(`${name} did not return within 1 s`) });

  test('a rule, in a run and in a search', () => {
    expect(run({ checks: '{always: {spins() { for (;;); }}}' })).toEqual(stopped('the rule "spins"'));
    expect(touchstone({}, 'explore', 'scenario.yaml', '--sim', '--seeds', '100', '--jobs', '1')).toEqual(
      stopped('"spins"'),
    );
  }, 120_000);

  test.each([
    ['holds', "a({outcome}) { while (outcome !== 'ok'); console.assert(outcome); }", 0],
    ['is violated', "a({result}) { while (!('value' in result)); console.assert(result.value); }", 1],
  ])(
    'a rule that %s, and hangs only on altered operations',
    (_, rule, code) => expect(run({ checks: `{always: {${rule}}}` }).code).toBe(code),
    60_000,
  );

  test('a rule does not hide the violation of the next', () => {
    const checks = "{always: {spins() { for (;;); }, fails: () => require('node:assert').fail()}}";
    expect(run({ checks }).code).toBe(1);
  }, 60_000);

  test(
    'a checker',
    () => expect(run({ checks: checker('for (;;);') })).toEqual(stopped('checker mine of mine')),
    60_000,
  );

  test('a model', () => {
    const files = {
      'model.cjs': 'module.exports = {init: () => 0, step() { for (;;); }};',
      'log.edn': '{:process 0 :type :invoke :f :read :value nil}\n{:process 0 :type :ok :f :read :value 1}\n',
    };
    expect(touchstone(files, 'check', 'log.edn', '--model', './model.cjs')).toEqual(stopped('"p0"}, 1)'));
  }, 60_000);
});

const SECOND_SCENARIO = { 'second.yaml': '{system: ./system.cjs, nodes: {count: 1}, workload: {operations: 5}}' };

test('a checker that throws from a timer breaks its own run in a worker', () => {
  const checks = checker('setTimeout(() => missing); return {violations: [], counts: {events: 1}};');
  expect(run({ checks }, SECOND_SCENARIO, 'second.yaml').text).toContain('2 runs, 2 broken');
}, 60_000);

const TERMINATE = "process.kill(process.pid, 'SIGTERM')";
test.each([
  ['an endless checker', { checks: checker(`${TERMINATE}; for (;;);`) }, 'SIGTERM'],
  ['an endless function of a system file', { read: `{result() { ${TERMINATE}; for (;;); }}` }, 'SIGTERM'],
  ['an endless program', { value: `(() => { ${TERMINATE}; for (;;); })()`, checks: checker('') }, 'SIGTERM'],
])('SIGTERM ends the command during %s', (_, system, code) => expect(run(system).code).toBe(code), 60_000);

test('SIGTERM ends the command during an endless program in a worker', () => {
  const value = "(() => { process.kill(process.send ? process.ppid : process.pid, 'SIGTERM'); for (;;); })()";
  expect(run({ value }, SECOND_SCENARIO, 'second.yaml').code).toBe(130);
}, 60_000);

test('Ctrl-C stops a checker that never returns', () => {
  const { code } = run({ checks: checker("process.kill(process.pid, 'SIGINT'); for (;;);") });
  expect(code).toBe(130);
}, 60_000);

test.each([
  // Whenever a user's module ends the process, the command has no verdict.
  ['a listener that exits', 'process.exit(0)', 'init: () => 0, step: loop', 3],
  ['a listener that does nothing', '', 'init: loop, step: () => [false]', 130],
])(
  'Ctrl-C stops a model that never returns, despite %s',
  (_, listener, functions, code) => {
    const files = {
      'model.cjs': `process.on('SIGINT', () => { ${listener} });
        const loop = () => { process.kill(process.pid, 'SIGINT'); for (;;); };
        module.exports = {${functions}};`,
      'log.edn': '{:process 0 :type :invoke :f :read :value nil}\n{:process 0 :type :ok :f :read :value 1}\n',
    };
    expect(touchstone(files, 'check', 'log.edn', '--model', './model.cjs').code).toBe(code);
  },
  60_000,
);

test.each([
  ['^(\\w+\\s?)*$', "'a perfectly ordinary sentence with several longer words in it!'"],
  ['a*a*a*a*a*b', "'a'.repeat(2000)"],
])(
  'the slow pattern %s ends at a time limit that names it',
  (pattern, value) => {
    const read = JSON.stringify({ reply: { properties: { value: { pattern } } } });
    expect(run({ value, read })).toEqual({
      code: 2,
      text: expect.stringContaining(`pattern ${pattern} reached its time limit`),
    });
  },
  60_000,
);
