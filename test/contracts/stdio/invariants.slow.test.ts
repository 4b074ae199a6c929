import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../support/cli/run-cli.js';
import { skipConfirmations } from '../../support/run/skip-confirmations.js';

/** Invariants from a user's node, through the commands that select checks. */

skipConfirmations();

const folder = mkdtempSync(join(tmpdir(), 'touchstone-invariants-'));
afterAll(() => rmSync(folder, { recursive: true }));

let files = 0;
function write(extension: string, text: string): string {
  const file = join(folder, `file-${++files}.${extension}`);
  writeFileSync(file, text);
  return file;
}

/** An echo server, which asserts that it handles at most as many requests as its argument says. */
const NODE = write(
  'mjs',
  `import { createInterface } from 'node:readline';
let count = 0;
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  if (body.type === 'echo')
    console.log(JSON.stringify({ kind: 'assert', name: 'few', ok: ++count <= Number(process.argv[2]), count }));
  console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + '_ok', echo: body.echo, in_reply_to: body.msg_id } }));
});`,
);
const nodeWithLimit = (limit: number) => ['--node', `node ${NODE} ${limit}`, '--transport', 'stdio'];
const scenario = (more = '', system = 'echo') =>
  write(
    'yaml',
    `scenario: echoes\nsystem: ${system}\nnodes: {count: 1}\nworkload: {clients: 1, operations: 8}\n${more}`,
  );

async function run(file: string, limit: number) {
  const out = join(folder, `out-${++files}`);
  const { code, ...text } = await runCli(['run', file, '--sim', '--json', '--out', out, ...nodeWithLimit(limit)]);
  expect(text.out + text.err).toMatch(/^\{/);
  const [report] = JSON.parse(text.out).runs;
  return { code, report, checkers: report.checks.map(({ checker }: { checker: string }) => checker) };
}

test('run, check and replay report a failed assertion, although the scenario lists other checks', async () => {
  const { code, report } = await run(scenario('checks: [echo]'), 2);
  const message = 'the assertion "few" failed at n0, with count = 3.';
  expect([code, report.because]).toEqual([1, `invariants/assert: ${message}`]);
  expect(await runCli(['check', report.history])).toMatchObject({ code: 1, out: expect.stringContaining(message) });
  expect((await runCli(['check', report.history, '--checker', 'echo'])).code).toBe(0);
  const replayed = await runCli(['replay', report.history, '--out', folder, ...nodeWithLimit(100)]);
  expect(replayed.out).toContain('The violation is gone');
});

test('a scenario may expect a violation, name the checker, and trigger a fault on an invariant', async () => {
  expect((await run(scenario('expect: {fail: [invariants/assert]}'), 2)).code).toBe(0);
  const faults = 'faults: [{when: {event: assert, nth: 2}, for: 1ms, pause: n0}]';
  expect(await run(scenario(`checks: [invariants]\n${faults}`), 100)).toMatchObject({
    code: 0,
    checkers: ['invariants', 'protocol', 'progress'],
  });
});

test('explore shrinks a violation of an invariant', async () => {
  const out = join(folder, 'shrunk');
  const flags = ['--seeds', '1', '--jobs', '1', '--shrink', '--rule', 'invariants/assert', '--out', out];
  const explored = await runCli(['explore', scenario(), ...flags, ...nodeWithLimit(2)]);
  expect(explored.out).toContain('invariants/assert: from 8 operations to 3 operations');
  const shrunk = readdirSync(out).find((file) => file.endsWith('.yaml'))!;
  expect((await run(join(out, shrunk), 2)).code).toBe(1);
});

describe('in a system file', () => {
  const system = (more: string) => write('yaml', `name: own\noperations:\n  echo: {}\n${more}`);

  test('invariants that hold support a pass only if the check is listed', async () => {
    expect((await run(scenario('', system('')), 100)).report.verdict).toBe('unknown');
    expect((await run(scenario('', system('checks: [invariants]')), 100)).report.verdict).toBe('pass');
  });

  test('a declared event keeps its own meaning', async () => {
    expect((await run(scenario('', system('events: [assert]')), 2)).checkers).not.toContain('invariants');
  });

  test('a custom checker must have another name', async () => {
    const checker = write(
      'cjs',
      `module.exports = { name: 'invariants', says: 'the history has events', needs: { events: 'an event' },
        rules: { own: { says: 'never violated', kind: 'safety' } },
        check: (history) => ({ violations: [], counts: { events: history.length } }) };`,
    );
    const { code, err } = await runCli(['run', scenario('', system(`checks: [${checker}]`)), '--sim']);
    expect(err).toContain('"invariants" is the name of a built-in checker');
    expect(code).toBe(2);
  });
});

describe('a known failure', () => {
  const noisy = write(
    'mjs',
    `import { createInterface } from 'node:readline';
const print = (line) => console.log(JSON.stringify(line));
let count = 0;
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  print({ kind: 'assert', name: 'known', ok: count !== 1 });
  print({ kind: process.argv[2], name: 'new: "one"', ok: count++ !== 3 });
  print({ src: dest, dest: src, body: { type: body.type + '_ok', echo: body.echo, in_reply_to: body.msg_id } });
});`,
  );
  const node = (kind: string) => ['--node', `node ${noisy} ${kind}`, '--transport', 'stdio', '--out', folder];
  const rule = 'invariants/assert';

  test('hides no other invariant from a search, and each is shrunk', async () => {
    const flags = ['--seeds', '2', '--jobs', '1', '--shrink', '--json'];
    expect(JSON.parse((await runCli(['explore', scenario(), ...flags, ...node('assert')])).out)).toMatchObject({
      violated: ['known', 'new: "one"'].map((name) => ({ rule, name, runs: 2 })),
      shrunk: [
        { rule, name: 'known', operations: 1 },
        { rule, name: 'new: "one"', operations: 3 },
      ],
    });
  });

  test('is excused by name in a baseline, and a line without a name excuses no second one', async () => {
    const baseline = join(folder, 'baseline.txt');
    const flags = ['--sim', '--first', '1', '--seeds', '1', '--jobs', '1', '--no-shrink', '--baseline', baseline];
    const conform = async (kind: string, ...more: string[]) =>
      (await runCli(['conform', 'echo', ...flags, ...more, ...node(kind)])).code;
    expect([await conform('note', '--update-baseline'), await conform('note'), await conform('assert')]).toEqual([
      0, 0, 1,
    ]);
    writeFileSync(baseline, readFileSync(baseline, 'utf8').replace(' "known"', ''));
    expect([await conform('note'), await conform('assert')]).toEqual([0, 1]);
  });

  test('does not hide the warning about a misspelled kind', async () => {
    const { out } = await runCli(['run', scenario(), '--sim', '--json', ...node('asert')]);
    expect(out).toMatch(/asert.*not checked as invariants/);
  });
});
